using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansMl.Benchmarks.Operations;
using OrleansMl.Benchmarks.Reports;

namespace OrleansMl.Benchmarks.Pretrained;

/// <summary>
/// Compares runs on a silo with peft and transformers' Trainer. Each side runs on one thread. The goals are on CPU time, which
/// other work on the machine distorts less than wall time; ours includes the silo's.
/// </summary>
internal static class TasksBench
{
    private const string Script = "tasks_torch.py";
    private const double MinLoraSpeed = 0.95;
    private const double MinTuningSpeed = 1.5;
    private const double MinGroupedSpeed = 1;
    private const int GroupedRounds = 3;

    public static async Task<BenchReport> RunAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        if (
            await PythonPeer.FindProblemAsync(
                options,
                ["transformers", "peft", "onnx"],
                cancellationToken
            ) is
            { } problem
        )
            return BenchReport.Skipped("fine-tuning tasks", problem);

        var parts = new SortedDictionary<string, ReportsPart>(StringComparer.Ordinal)
        {
            ["lora"] = (_, _, stop) => LoraAsync(options, stop),
            ["minilm"] = (_, folder, stop) => MiniLmAsync(options, folder, grouped: false, stop),
            ["grouped"] = (_, folder, stop) => MiniLmAsync(options, folder, grouped: true, stop),
        };
        return await ReportsBench.RunPartsAsync(parts, options, cancellationToken);
    }

    private static async Task<IReadOnlyList<BenchRow>> LoraAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        await using var silo = await StartSiloAsync(cancellationToken);
        var settings = SettingsOf(silo);
        settings["layers"] = options.Scaled(24);
        settings["vocabulary"] = options.Scaled(151_936, min: 300);
        settings["length"] = options.Scaled(128, min: 8);
        settings["batch"] = 4;
        settings["steps"] = 3;
        await RunAsync(options, "deploy_qwen", settings, cancellationToken);

        List<BenchRow> rows = [];
        foreach (var lean in (bool[])[false, true])
        {
            settings["lean"] = lean;
            var ours = await RunAsync(options, "lora_cluster", settings, cancellationToken);
            var theirs = await RunAsync(options, "lora_peer", settings, cancellationToken);
            var title = lean ? "LoRA, BF16 with checkpointing" : "LoRA, FP32";
            rows.AddRange(
                Compare(title, "steps", [ours], [theirs], "peft", lean ? null : MinLoraSpeed)
            );
            rows.Add(
                BenchRow.Measured(
                    $"{title}: peak memory with the silo",
                    "MiB",
                    Read(ours, "total_peak")
                )
            );

            // Both sides must have trained the same model on the same tokens.
            var difference = Math.Abs((Read(ours, "loss") / Read(theirs, "loss")) - 1);
            rows.Add(
                BenchRow.AtMost(
                    $"{title}: relative difference of the first loss",
                    "",
                    difference,
                    lean ? 1e-2 : 1e-3
                )
            );
        }
        return rows;
    }

    private static async Task<IReadOnlyList<BenchRow>> MiniLmAsync(
        BenchOptions options,
        string folder,
        bool grouped,
        CancellationToken cancellationToken
    )
    {
        var title = grouped ? "MiniLM, against batches by length" : "MiniLM";
        if (
            !Directory.Exists(Path.Combine(options.Data, "minilm"))
            || !File.Exists(Path.Combine(options.Data, "banking77.csv"))
        )
            return
            [
                BenchRow.Skipped(
                    title,
                    "name a folder with minilm/ and banking77.csv (text, category, split) with --data"
                ),
            ];

        var (ours, theirs) = (new List<JsonElement>(), new List<JsonElement>());
        while (ours.Count < (grouped ? GroupedRounds : 1))
        {
            JsonObject settings;
            await using (var silo = await StartSiloAsync(cancellationToken))
            {
                settings = SettingsOf(silo);
                (settings["data"], settings["folder"]) = (Path.GetFullPath(options.Data), folder);
                (settings["scale"], settings["grouped"]) = (Math.Max(options.Scale, 0.02), grouped);
                ours.Add(await RunAsync(options, "tuning_cluster", settings, cancellationToken));
            }
            theirs.Add(await RunAsync(options, "tuning_peer", settings, cancellationToken));
        }

        var minSpeed = grouped ? MinGroupedSpeed : MinTuningSpeed;
        return
        [
            .. Compare(title, "epochs", ours, theirs, "transformers' Trainer", minSpeed),
            WithoutGoal(
                BenchRow.Against(
                    $"{title}: test accuracy",
                    "",
                    Read(ours, "accuracy"),
                    Read(theirs, "accuracy"),
                    largerIsBetter: true
                )
            ),
            BenchRow.Measured(
                $"{title}: peak memory with the silo",
                "MiB",
                Read(ours, "total_peak").Max()
            ),
        ];
    }

    /// <summary>Returns the rows of speed and memory, which have no goals if <paramref name="minSpeed"/> is null.</summary>
    private static IEnumerable<BenchRow> Compare(
        string title,
        string work,
        List<JsonElement> ours,
        List<JsonElement> theirs,
        string peer,
        double? minSpeed
    )
    {
        BenchRow[] goals =
        [
            Speed("cpu_seconds", $"{work} per CPU hour"),
            BenchRow.Against(
                $"{title}: peak memory of the training process",
                "MiB",
                Read(ours, "peak"),
                Read(theirs, "peak"),
                largerIsBetter: false
            ),
        ];
        return
        [
            WithoutGoal(Speed("seconds", $"{work} per hour")),
            .. minSpeed is null ? goals.Select(WithoutGoal) : goals,
        ];

        BenchRow Speed(string key, string unit) =>
            BenchRow.Against(
                $"{title}: speed",
                unit,
                ours.ConvertAll(result => Rate(result, key)),
                theirs.ConvertAll(result => Rate(result, key)),
                largerIsBetter: true,
                $"peer: {peer}",
                minSpeed ?? 1
            );

        double Rate(JsonElement result, string key) =>
            3600 * Read(result, work) / Read(result, key);
    }

    private static BenchRow WithoutGoal(BenchRow row) => row with { Goal = "none", Met = true };

    // On a busy machine, loading 2 GB takes longer than the default timeout.
    private static Task<BenchSilo> StartSiloAsync(CancellationToken cancellationToken) =>
        BenchSilo.StartInAsync(
            keptFolder: null,
            BenchSilo.AllRoles,
            ["--slots", "cpu:0", "--Onnx:LoadTimeout=00:10:00"],
            cancellationToken
        );

    private static JsonObject SettingsOf(BenchSilo silo) =>
        new() { ["url"] = silo.Url.GetLeftPart(UriPartial.Authority), ["silo"] = silo.ProcessId };

    private static Task<JsonElement> RunAsync(
        BenchOptions options,
        string action,
        JsonObject settings,
        CancellationToken cancellationToken
    ) => PythonPeer.RunAsync(options, Script, [action, settings.ToJsonString()], cancellationToken);

    private static List<double> Read(List<JsonElement> results, string key) =>
        results.ConvertAll(result => Read(result, key));

    private static double Read(JsonElement result, string key) =>
        result.GetProperty(key).GetDouble();
}
