using System.Diagnostics;
using OrleansMl.Benchmarks.Training;
using OrleansMl.Core.Training;
using OrleansMl.Engines.Torch;

namespace OrleansMl.Benchmarks.Reports;

/// <summary>Trains the model of <c>examples/privacy/fashion-private.yaml</c> with DP-SGD, and scores it on the 10,000 test images.</summary>
internal static class PrivateTrainingPart
{
    private const string Config = """
        model: fashion-private
        dataset: fashion
        input_features: [{ name: image, type: image, encoder: { type: flatten } }]
        output_features: [{ name: label, type: category }]
        privacy: { epsilon: 3, delta: 0.00001, columns: { label: { min: 0, max: 9 } } }
        trainer:
          optimizer: { type: adam, learning_rate: 0.02 }
          schedule: { type: cosine }
          epochs: 10
          batch_size: 1024
        """;

    public static Task<IReadOnlyList<BenchRow>> RunAsync(
        BenchOptions options,
        string folder,
        CancellationToken cancellationToken
    ) => Task.Run(() => Run(options, folder), cancellationToken);

    private static IReadOnlyList<BenchRow> Run(BenchOptions options, string folder)
    {
        var rows = (int)Math.Clamp(60_000 * options.Scale, 2_048, 60_000);
        var dataset = new FashionMnist(options.Data, rows, validate: true);
        var epsilon = double.NaN;
        using var observer = new BenchObserver(point =>
            epsilon = point.Values.GetValueOrDefault("epsilon", epsilon)
        );

        var start = Stopwatch.GetTimestamp();
        var outcome = new TorchTrainingEngine(dataset, TimeProvider.System).Train(
            new TrainingJob
            {
                Config = Config,
                Dataset = dataset.Manifest,
                ShardPaths = ["memory"],
                ScratchDirectory = folder,
                Device = "cpu:0",
            },
            observer
        );

        var accuracy = outcome.Evaluations.Single(e => e.Split == "validation").Metrics["accuracy"];
        return
        [
            BenchRow.AtLeast("DP-SGD on Fashion-MNIST", "accuracy", accuracy, 0.80) with
            {
                Note =
                    $"{rows:N0} training rows, {Stopwatch.GetElapsedTime(start).TotalSeconds:F0} s",
            },
            BenchRow.AtMost("DP-SGD privacy loss at δ = 1e-5", "ε", epsilon, 3),
        ];
    }
}
