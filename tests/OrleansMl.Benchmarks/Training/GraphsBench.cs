using System.Text.Json;
using OrleansMl.Benchmarks.Reports;

namespace OrleansMl.Benchmarks.Training;

/// <summary>
/// Compares training steps of exported ONNX graphs with the PyTorch modules that they came from. The sides take turns, each
/// measurement in a new process with one thread and a worker's environment.
/// </summary>
internal static class GraphsBench
{
    private const string Script = "graphs_torch.py";
    private const int BatchSize = 16;
    private const int Steps = 4;
    private const double MinSpeed = 0.9;
    private const double MaxMemory = 1.25;

    /// <summary>Measures both models, or the one that <c>--only</c> selects.</summary>
    public static Task<BenchReport> RunAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    ) =>
        ReportsBench.RunPartsAsync(
            new SortedDictionary<string, ReportsPart>(StringComparer.Ordinal)
            {
                ["resnet"] = (_, folder, _) =>
                    CompareAsync(options, "resnet", "ResNet-18", folder, cancellationToken),
                ["bert"] = (_, folder, _) =>
                    CompareAsync(
                        options,
                        "bert",
                        "BERT, 6 layers of 384",
                        folder,
                        cancellationToken
                    ),
            },
            options,
            cancellationToken
        );

    private static async Task<IReadOnlyList<BenchRow>> CompareAsync(
        BenchOptions options,
        string model,
        string title,
        string folder,
        CancellationToken cancellationToken
    )
    {
        if (
            await PythonPeer.FindProblemAsync(
                options,
                ["torchvision", "transformers", "onnx"],
                cancellationToken
            ) is
            { } problem
        )
            return [BenchRow.Skipped(title, problem)];

        string[] arguments =
        [
            model,
            Path.Combine(folder, "model.onnx"),
            $"{options.Scaled(BatchSize, min: 2)}",
            $"{options.Scaled(Steps)}",
        ];
        var exported = await RunPeerAsync("export");
        List<JsonElement> ours = [];
        List<JsonElement> theirs = [];
        for (var round = 1; round <= options.Rounds; round++)
        {
            if (round % 2 == 0)
                theirs.Add(await RunPeerAsync("train"));
            ours.Add(
                await Measurement.RunSelfAsync(
                    [GraphsChild.Name, .. arguments],
                    TrainingBench.WorkerEnvironment,
                    cancellationToken
                )
            );
            if (round % 2 == 1)
                theirs.Add(await RunPeerAsync("train"));
        }

        var (trained, expected) = (Read(ours[0], "parameters"), Read(exported, "parameters"));
        if (trained != expected)
            throw new InvalidOperationException(
                $"The graph trained {trained:N0} parameters, but the module has {expected:N0}."
            );

        return
        [
            Row("speed", "training", "examples per CPU second", MinSpeed),
            Row("peak", "peak memory", "MiB", MaxMemory),
            Row("growth", "peak memory above the loaded libraries", "MiB", MaxMemory),
        ];

        Task<JsonElement> RunPeerAsync(string action) =>
            Measurement.RunAsync(
                options.Python,
                [Path.Combine(AppContext.BaseDirectory, "peers", Script), action, .. arguments],
                TrainingBench.WorkerEnvironment,
                cancellationToken
            );

        BenchRow Row(string key, string name, string unit, double limit) =>
            BenchRow.Against(
                $"{title}: {name}",
                unit,
                [.. ours.Select(result => Read(result, key))],
                [.. theirs.Select(result => Read(result, key))],
                largerIsBetter: key == "speed",
                $"peer: PyTorch {exported.GetProperty("version").GetString()}",
                limit
            );
    }

    private static double Read(JsonElement result, string key) =>
        result.GetProperty(key).GetDouble();
}
