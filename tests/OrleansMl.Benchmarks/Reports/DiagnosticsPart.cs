using OrleansMl.Benchmarks.Training;
using OrleansMl.Core.Training;
using OrleansMl.Engines.Torch;

namespace OrleansMl.Benchmarks.Reports;

/// <summary>Measures the CPU time of training on Fashion-MNIST with and without diagnostics.</summary>
internal static class DiagnosticsPart
{
    private static readonly (string Name, string Encoder, int Epochs)[] Models =
    [
        ("MLP", "{ type: mlp, hidden: [128] }", 3),
        ("CNN", "{ type: cnn, channels: [8, 16], hidden: [64] }", 1),
    ];

    public static Task<IReadOnlyList<BenchRow>> RunAsync(
        BenchOptions options,
        string folder,
        CancellationToken cancellationToken
    )
    {
        var dataset = new FashionMnist(
            options.Data,
            options.Scaled(60_000, min: 256),
            validate: false
        );
        List<BenchRow> rows = [];
        foreach (var (name, encoder, epochs) in Models)
        {
            var config = $$"""
                model: fashion
                dataset: fashion
                input_features: [{ name: image, type: image, encoder: {{encoder}} }]
                output_features: [{ name: label, type: category }]
                trainer: { epochs: {{epochs}}, batch_size: 128, optimizer: { learning_rate: 0.002 } }
                """;

            // The first training also compiles the code and loads LibTorch.
            CpuSeconds(config, diagnoses: true);
            var rounds = Enumerable
                .Range(0, options.Rounds)
                .Select(_ =>
                    (
                        On: CpuSeconds(config, diagnoses: true),
                        Off: CpuSeconds(config, diagnoses: false)
                    )
                )
                .ToList();
            rows.Add(
                BenchRow.Against(
                    $"{name} with diagnostics",
                    "CPU s",
                    rounds.ConvertAll(round => round.On),
                    rounds.ConvertAll(round => round.Off),
                    largerIsBetter: false,
                    "the peer is the same training without diagnostics",
                    limit: 1.05
                )
            );
        }
        return Task.FromResult<IReadOnlyList<BenchRow>>(rows);

        double CpuSeconds(string config, bool diagnoses)
        {
            cancellationToken.ThrowIfCancellationRequested();
            using var observer = new BenchObserver();
            var job = new TrainingJob
            {
                Config = config,
                Dataset = dataset.Manifest,
                ShardPaths = ["memory"],
                ScratchDirectory = folder,
                Device = "cpu:0",
                Diagnoses = diagnoses,
            };
            var before = Environment.CpuUsage.TotalTime;
            new TorchTrainingEngine(dataset, TimeProvider.System).Train(job, observer);
            return (Environment.CpuUsage.TotalTime - before).TotalSeconds;
        }
    }
}
