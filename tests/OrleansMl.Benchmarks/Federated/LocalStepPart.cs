using System.Text.Json;
using OrleansMl.Benchmarks.Training;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Federated.Core.Packaging;

namespace OrleansMl.Benchmarks.Federated;

/// <summary>Compares a device's SGD step with PyTorch eager. The sides take turns, each measurement in a new process with one thread.</summary>
internal sealed record LocalStepPart(
    string Model,
    string Title,
    ModelTuning Tuning,
    int Batch,
    int Steps
)
{
    private const double MaxRatio = 1.5;
    private const double MaxKotlinRatio = 1.2;
    private const string BrowserScript =
        "tests/OrleansMl.Engines.Torch.Tests/Graphs/Gradients/run_in_browser.mjs";

    private static readonly Dictionary<string, string> NoVariables = [];

    public static LocalStepPart Cnn { get; } =
        new(
            "cnn",
            "small CNN",
            new() { Inputs = [new() { Name = "image", Type = FeatureType.Image }] },
            Batch: 32,
            Steps: 100
        )
        {
            MeasuresKotlin = true,
        };

    public static LocalStepPart Bert { get; } =
        new(
            "bert",
            "BERT with LoRA",
            new()
            {
                Lora = new() { Rank = 8, Targets = ["query", "value"] },
            },
            Batch: 16,
            Steps: 4
        );

    private bool MeasuresKotlin { get; init; }

    public async Task<IReadOnlyList<BenchRow>> RunAsync(
        BenchOptions options,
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
            return [BenchRow.Skipped(Title, problem)];

        string[] arguments = [folder, $"{Batch}", $"{options.Scaled(Steps)}"];
        var peer = $"peer: PyTorch {(await RunPeerAsync("export")).GetProperty("version")}";
        var package = BenchPackage.Build(folder, Tuning);
        var hasKotlin = MeasuresKotlin && await KotlinSdk.TryBuildAsync(cancellationToken);

        List<double> kotlin = [];
        List<JsonElement> ours = [];
        List<JsonElement> theirs = [];
        for (var round = 0; round < options.Rounds; round++)
        {
            ours.Add(
                await Measurement.RunSelfAsync(
                    [LocalStepChild.Name, .. arguments],
                    NoVariables,
                    cancellationToken
                )
            );
            if (hasKotlin)
                kotlin.Add(
                    await KotlinSdk.MeasureStepAsync(
                        package,
                        folder,
                        Batch,
                        options.Scaled(Steps),
                        cancellationToken
                    )
                );
            theirs.Add(await RunPeerAsync("train"));
        }

        var (trained, expected) = (Read(ours, "parameters")[0], Read(theirs, "parameters")[0]);
        if (trained != expected)
            throw new InvalidOperationException(
                $"The device trained {trained:N0} parameters, but PyTorch trained {expected:N0}."
            );

        return
        [
            Row("milliseconds", $"a step of {Batch} examples", "CPU ms", peer, MaxRatio),
            Row(
                "peak",
                "peak memory of the process",
                "MiB",
                $"the job states {package.Package.ToGraph(Batch).MemoryBytes >> 20} MiB",
                limit: 1
            ),
            await MeasureBrowserAsync(options, package, folder, cancellationToken),
            .. CompareKotlin(kotlin, Read(ours, "milliseconds")),
        ];

        // The allocator settings of a worker spare PyTorch its page faults. An app has no such settings, so our side runs without them.
        Task<JsonElement> RunPeerAsync(string action) =>
            Measurement.RunAsync(
                options.Python,
                [
                    Path.Combine(AppContext.BaseDirectory, "peers", "devices_torch.py"),
                    action,
                    Model,
                    .. arguments,
                ],
                TrainingBench.WorkerEnvironment,
                cancellationToken
            );

        BenchRow Row(string key, string name, string unit, string note, double limit) =>
            BenchRow.Against(
                $"{Title}: {name}",
                unit,
                Read(ours, key),
                Read(theirs, key),
                largerIsBetter: false,
                note,
                limit
            );
    }

    private static List<double> Read(List<JsonElement> results, string key) =>
        results.ConvertAll(result => result.GetProperty(key).GetDouble());

    private BenchRow[] CompareKotlin(List<double> kotlin, List<double> dotnet)
    {
        if (!MeasuresKotlin)
            return [];

        var name = $"{Title}: a step in Kotlin";
        return kotlin.Count == 0
            ? [BenchRow.Skipped(name, KotlinSdk.Advice)]
            :
            [
                BenchRow.Against(
                    name,
                    "CPU ms",
                    kotlin,
                    dotnet,
                    largerIsBetter: false,
                    "peer: the .NET SDK",
                    MaxKotlinRatio
                ),
            ];
    }

    private async Task<BenchRow> MeasureBrowserAsync(
        BenchOptions options,
        BenchPackage package,
        string folder,
        CancellationToken cancellationToken
    )
    {
        var name = $"{Title}: a step in Chromium";
        if (
            !Programs.IsInstalled("chromium-headless-shell")
            || !Directory.Exists(SdkSizesPart.NodeModules)
        )
            return BenchRow.Skipped(
                name,
                "install chromium-headless-shell, and run scripts/node-env"
            );

        package.WriteForBrowser(Batch);
        var result = await Measurement.RunAsync(
            "node",
            [BrowserScript, SdkSizesPart.NodeModules, $"{options.Scaled(Steps)}", folder],
            NoVariables,
            cancellationToken
        );
        return BenchRow.Measured(name, "ms", result.GetProperty("milliseconds")[0].GetDouble());
    }
}
