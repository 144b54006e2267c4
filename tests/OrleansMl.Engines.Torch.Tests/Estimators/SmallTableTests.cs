using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.Training;

namespace OrleansMl.Engines.Torch.Tests.Estimators;

public sealed class SmallTableTests : IDisposable
{
    private const int TestRows = 500;
    private const string Hidden = "combiner: { hidden: [32] }";

    private readonly TrainingBench _bench = new();
    private readonly RecordingObserver _observer = new();

    public void Dispose()
    {
        _bench.Dispose();
        _observer.Dispose();
    }

    [Theory]
    [InlineData("timestamp", 300, "trainer: { epochs: 10 }")]
    [InlineData("timestamp", 300, "trainer: { batch_size: 128 }")]
    [InlineData("timestamp", 50, Hidden + "\ntrainer: { epochs: 10 }")]
    [InlineData("numbers", 300, "trainer: { epochs: 10 }")]
    [InlineData("classes", 50, Hidden)]
    public void A_network_is_about_as_good_as_the_linear_model(
        string shape,
        int rows,
        string network
    )
    {
        var dataset = Create(shape, rows);
        var limit = 1.4 * TestError(dataset, shape, "");

        Assert.InRange(TestError(dataset, shape, network), 0, limit);
    }

    private static MemoryDataset Create(string shape, int rows)
    {
        var dataset = new MemoryDataset(rows, rows / 8, TestRows);
        var random = new Random(1);
        var values = Enumerable
            .Range(0, dataset.Rows)
            .Select(_ => Enumerable.Range(0, 6).Select(_ => random.NextDouble()).ToArray())
            .ToList();
        double Noise(int row) => values[row][5] - 0.5;
        if (shape == "timestamp")
            return dataset
                .Integer("time", row => 1_700_000_000 + (long)(values[row][0] * 1e6))
                .Number("y", row => (6 * values[row][0]) + (0.3 * Noise(row)));

        foreach (var column in Enumerable.Range(0, 5))
            dataset = dataset.Number($"x{column}", row => values[row][column]);
        double Score(int row) => (3 * values[row][0]) - (2 * values[row][1]) - values[row][2];
        return shape == "numbers"
            ? dataset.Number("y", row => Score(row) + (0.5 * Noise(row)))
            : dataset.Text("y", row => Score(row) + (3 * Noise(row)) > 0 ? "yes" : "no");
    }

    private double TestError(MemoryDataset dataset, string shape, string model)
    {
        var (type, metric) = shape == "classes" ? ("category", "loss") : ("number", "rmse");
        var config = $$"""
            model: m
            dataset: memory
            input_features: all
            output_features: [{ name: y, type: {{type}} }]
            {{model}}
            """;
        var job = _bench.Job(dataset, config);
        var outcome = new TorchTrainingEngine(dataset, TimeProvider.System).Train(job, _observer);
        return outcome.Evaluations[^1].Metrics[metric];
    }
}
