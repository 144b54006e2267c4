using System.Globalization;
using System.Text.RegularExpressions;
using OrleansMl.Contracts;
using OrleansMl.Core.Training;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.Training;

namespace OrleansMl.Engines.Torch.Tests.FineTuning;

/// <summary>Gradient checkpointing and frozen weights in BF16, through the whole engine.</summary>
public sealed partial class GraphMemoryTests : IDisposable
{
    private const string Config = """
        model: m
        dataset: memory
        input_features: all
        output_features: [{ name: label, type: category }]
        start_from: imported

        """;
    private const string Steps =
        "epochs: 2, batch_size: 10, log_every_steps: 1, optimizer: { type: sgd, learning_rate: 0.01 }";

    private readonly TrainingBench _bench = new();
    private readonly MemoryDataset _texts = TinyGraph.Texts(new MemoryDataset(60, 0, 30));

    public void Dispose() => _bench.Dispose();

    [Fact]
    public void Checkpointing_changes_neither_losses_nor_statistics_in_a_model_with_dropout()
    {
        var start = TinyGraph.Deep(blocks: 8, width: 16).Import(_bench);

        var kept = Train(start, $"trainer: {{ {Steps} }}");
        var recomputed = Train(start, $"trainer: {{ {Steps}, gradient_checkpointing: true }}");

        // An epoch has five batches, because the copies of test rows are dropped.
        Assert.Equal(10, kept.Losses.Count);
        Assert.Equal(kept.Losses, recomputed.Losses, (a, b) => Math.Abs(a - b) < 1e-4);
        var weights = TinyGraph.WeightsOf(recomputed.Outcome.OnnxPath);
        Assert.NotEqual(0, weights["block.0.bn.running_mean"][0]);
        Assert.All(TinyGraph.WeightsOf(kept.Outcome.OnnxPath), array =>
            Assert.Equal(array.Value, weights[array.Key], (a, b) => Math.Abs(a - b) < 1e-4)
        );
    }

    [Theory]
    [InlineData("fp32")]
    [InlineData("bf16")]
    public void Frozen_weights_are_rounded_only_for_training_steps(string precision)
    {
        var start = TinyGraph.Deep(blocks: 4, width: 40).Import(_bench);

        var exact = Train(start, $"lora: 2\ntrainer: {{ {Steps} }}");
        var rounded = Train(
            start,
            $"lora: 2\ntrainer: {{ {Steps}, frozen_weights: bf16, precision: {precision} }}"
        );

        Assert.InRange(
            exact.Losses.Zip(rounded.Losses, (a, b) => Math.Abs(a - b)).Max(),
            1e-6,
            0.1
        );
        Assert.Equal(
            TinyGraph.WeightsOf(start.OnnxPath)["embeddings.weight"],
            TinyGraph.WeightsOf(rounded.Outcome.OnnxPath)["embeddings.weight"]
        );
        Assert.Contains(
            "Training steps used 17,200 frozen weights in bfloat16. The scores and the version use the original weights.",
            rounded.Outcome.Notes
        );
    }

    [Fact]
    public void The_memory_check_counts_what_is_held()
    {
        var job = _bench.Job(
            _texts,
            Config,
            start: TinyGraph.Deep(blocks: 35, width: 256).Import(_bench)
        );

        var plain = Estimate("frozen_weights: fp32");
        var recomputed = Estimate("gradient_checkpointing: true");
        var rounded = Estimate("frozen_weights: bf16");

        Assert.InRange(recomputed.Rows, 3 * plain.Rows, 8 * plain.Rows);
        Assert.Equal(plain.Mebibytes, recomputed.Mebibytes);
        // 2,694,656 weights take two bytes less, and evaluation reads the largest matrix, of 393,216, in FP32.
        Assert.Equal(plain.Mebibytes - 3.64, rounded.Mebibytes, tolerance: 0.11);

        (double Mebibytes, double Rows) Estimate(string setting)
        {
            using var observer = new RecordingObserver();
            var limited = job with
            {
                Config = $"{Config}lora: 1\ntrainer: {{ batch_size: 65536, {setting} }}",
                MemoryLimitBytes = 1 << 28,
            };
            var error = Assert.Throws<InvalidInputException>(() =>
                TrainingBench.Engine(_texts).Train(limited, observer)
            );
            var numbers = Rejection().Match(error.Message).Groups;
            return (
                double.Parse(numbers["weights"].Value, CultureInfo.InvariantCulture),
                double.Parse(numbers["rows"].Value, CultureInfo.InvariantCulture)
            );
        }
    }

    [GeneratedRegex(
        @"beside (?<weights>[\d.]+) MiB for the weights.*batch_size to (?<rows>[\d,]+)"
    )]
    private static partial Regex Rejection();

    private (TrainingOutcome Outcome, List<double> Losses) Train(StartInput start, string keys)
    {
        using var observer = new RecordingObserver();
        var outcome = _bench.Train(_texts, Config + keys, observer, start: start);
        TrainingBench.CheckExport(outcome);
        return (
            outcome,
            [
                .. observer
                    .Points.Where(point => point.Series == "step")
                    .Select(point => point.Values["loss"]),
            ]
        );
    }
}
