using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Serving;
using OrleansMl.Engines.Onnx;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Training;

namespace OrleansMl.Engines.Torch.Tests.Training;

/// <summary>Self-supervised representation learning.</summary>
public sealed class RepresentationTests : IDisposable
{
    private readonly TrainingBench _bench = new();
    private readonly RecordingObserver _observer = new();

    public void Dispose()
    {
        _bench.Dispose();
        _observer.Dispose();
    }

    [Fact]
    public void A_representation_learns_to_distinguish_rows_and_is_exported_without_its_training_head()
    {
        var outcome = _bench.Train(
            new MemoryDataset(400, 60, 60).Image("image", 12, 12, 1, Quilt),
            Configurations.Images.Replace("epochs: 5", "epochs: 20", StringComparison.Ordinal),
            _observer
        );

        var (first, last) = (
            _observer.Points.First(p => p.Series == "validation").Values,
            _observer.Points.Last(p => p.Series == "validation").Values
        );
        Assert.True(last["loss"] < first["loss"], $"{first["loss"]} to {last["loss"]}");
        Assert.True(last["matched"] > 0.5, $"{first["matched"]} to {last["matched"]}");
        Assert.Equal([400L, 60L, 60L], outcome.Evaluations.Select(e => e.Examples));
        Assert.DoesNotContain(outcome.Notes, note =>
            note.Contains("no better", StringComparison.Ordinal)
        );

        // The exported model outputs the embedding before the projection head.
        var sample = GoldenSample.Parse(File.ReadAllBytes(outcome.GoldenPath));
        Assert.Equal([16, 3 * 3 * 8], Assert.Single(sample.Outputs).Shape);
        using var services = new ServiceCollection()
            .AddLogging()
            .AddOnnxEngine()
            .BuildServiceProvider();
        using var session = services
            .GetRequiredService<IInferenceEngine>()
            .Load(outcome.OnnxPath, outcome.Signature!);
        Assert.InRange(GoldenCheck.Verify(session, sample), 0, GoldenCheck.Tolerance);
        Assert.False(
            File.ReadAllBytes(outcome.OnnxPath).AsSpan().IndexOf("heads.code"u8) >= 0,
            "the projection is in the file"
        );
    }

    [Fact]
    public void A_representation_can_be_fine_tuned_on_labels_and_on_new_rows()
    {
        var dataset = MemoryDataset.OfVersions(200, 100).Image("image", 12, 12, 1, Shape);
        var before = _bench.Train(dataset, Configurations.Images, _observer);
        var start = TrainingBench.StartOf(before, dataset) with { Dataset = new("memory", 1) };

        var on = _bench.Train(
            dataset,
            """
            model: shapes
            dataset: memory
            start_from: before@1
            rows: new
            replay: 50
            input_features: [{ name: image, type: image }]
            output_features: [{ name: code, type: representation }]
            """,
            _observer,
            start: start
        );

        Assert.Contains(on.Notes, note =>
            note.EndsWith("all inputs and outputs match.", StringComparison.Ordinal)
        );
        Assert.Contains("forgetting", on.Evaluations[^1].Metrics.Keys);
        var labeled = _bench.Train(
            MemoryDataset
                .OfVersions(200, 100)
                .Image("image", 12, 12, 1, Shape)
                .Integer("label", row => row % 4),
            """
            model: labels
            dataset: memory
            start_from: before@1
            input_features: [{ name: image, type: image }]
            output_features: [{ name: label, type: category }]
            """,
            _observer,
            start: start
        );
        Assert.Contains(labeled.Notes, note =>
            note.EndsWith("new: the output 'label'.", StringComparison.Ordinal)
        );
        Assert.True(labeled.Evaluations[^1].Metrics["accuracy"] > 0.9);
    }

    /// <summary>Nine patches, each of a brightness of its own.</summary>
    private static byte[] Quilt(int row)
    {
        var patches = new byte[9];
        new Random(row).NextBytes(patches);
        return [.. Enumerable.Range(0, 12 * 12).Select(i => patches[(i / 48 * 3) + (i % 12 / 4)])];
    }

    /// <summary>A bar of one of four kinds, somewhere, with a brightness of its own.</summary>
    private static byte[] Shape(int row)
    {
        var random = new Random(row);
        var pixels = new byte[12 * 12];
        var (top, left, light) = (random.Next(1, 6), random.Next(1, 6), random.Next(100, 255));
        for (var i = 0; i < 6; i++)
        {
            var (y, x) = (row % 4) switch
            {
                0 => (0, i),
                1 => (i, 0),
                2 => (i, i),
                _ => (i, 5 - i),
            };
            pixels[((top + y) * 12) + left + x] = (byte)light;
        }
        return pixels;
    }
}
