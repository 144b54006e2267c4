using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.Training;
using static OrleansMl.Engines.Torch.Tests.Packaging.TestPackage;

namespace OrleansMl.Engines.Torch.Tests.Packaging;

public sealed class ExampleWeightsTests : IDisposable
{
    private const string Price = "{ name: price, type: number }";
    private const string Linear = "combiner: { hidden: [] }";

    private readonly TrainingBench _bench = new();
    private readonly MemoryDataset _data = new MemoryDataset(48, 6, 6)
        .Number("minutes", row => row == 4 ? double.NaN : 50 + (row % 21))
        .Number("bytes", row => 1000 * row)
        .Date("day", row => (20_000 + row) * DateTransform.Day)
        .Number("price", row => 30 + (row % 7))
        .Text("color", row => $"color {row % 3}")
        .Boolean("opened", row => row % 2 == 0);

    [Theory]
    [InlineData(Price)]
    [InlineData("{ name: color, type: category }, { name: opened, type: binary }")]
    public void An_example_far_out_of_range_has_no_effect_on_training(string outputs)
    {
        var package = Build(outputs, "combiner: { hidden: [8] }", out var start);
        var usual = Example(package);

        List<InferenceTensor[]> accidents =
        [
            Example(package, minutes: 86_400_000),
            Example(package, minutes: float.MinValue),
            Example(package, day: 0),
        ];
        if (outputs == Price)
            accidents.Add(Example(package, price: 86_400_000));

        Assert.True(Influence(package, usual) > 0);
        Assert.All(accidents, example => Assert.Equal(0, Influence(package, example)));
        Assert.Equal(
            [0f],
            package.Run(package.Manifest.Evaluation, accidents[0])[DeviceManifest.Loss]
        );
        package.AssertPredictsLike(
            start,
            [
                .. accidents[0]
                    .Zip(package.Manifest.Inputs, (tensor, input) =>
                        tensor with
                        {
                            Name = input.Name,
                        }
                    ),
            ],
            accidents[0]
        );
    }

    [Theory]
    [InlineData(0.99, 1)]
    [InlineData(-2, 0.25)]
    public void A_long_tail_keeps_its_values_at_a_lower_weight(double distance, double weight)
    {
        var package = Build(Price, Linear, out _);
        var range = package.Manifest.Inputs[0].Range!;
        var minutes = (range.Min + range.Max + (distance * (range.Max - range.Min))) / 2;

        var ratio =
            LossPerSquaredError(package, Example(package, (float)minutes))
            / LossPerSquaredError(package, Example(package));

        Assert.Equal(weight, ratio, 1e-3);
    }

    [Fact]
    public void Missing_values_and_unscaled_columns_are_not_bounded()
    {
        var package = Build(Price, Linear, out _);

        var ratio =
            LossPerSquaredError(package, Example(package, float.NaN, bytes: 1e6f, long.MinValue))
            / LossPerSquaredError(package, Example(package));

        Assert.Equal(1, ratio, 1e-3);
    }

    public void Dispose() => _bench.Dispose();

    private static InferenceTensor[] Example(
        TestPackage package,
        float minutes = 60,
        float bytes = 0,
        long day = 20_010 * DateTransform.Day,
        float price = 0
    ) =>
        [
            Tensor("example/minutes", "FP32", [1, 1], minutes),
            Tensor("example/bytes", "FP32", [1, 1], bytes),
            Tensor("example/day", "INT64", [1, 1], day),
            .. package.Manifest.Targets.Select(target =>
                target.Classes is null
                    ? Tensor(target.Tensor, "FP32", [1], price)
                    : Tensor(target.Tensor, "INT64", [1], 1L)
            ),
        ];

    /// <summary>Adds up the magnitudes of the loss and all gradients.</summary>
    private static float Influence(TestPackage package, InferenceTensor[] example) =>
        package.Run(package.Manifest.Training, example).Values.Sum(values => values.Sum(Math.Abs));

    // The examples' price is 0.
    private static double LossPerSquaredError(TestPackage package, InferenceTensor[] example)
    {
        double error = package.Run(package.Manifest.Inference, example)["price"][0];
        var loss = package.Run(package.Manifest.Training, example)[DeviceManifest.Loss][0];
        return loss / (error * error);
    }

    private TestPackage Build(string outputs, string keys, out StartInput start)
    {
        const string Inputs =
            "{ name: minutes, type: number }, { name: bytes, type: number, preprocessing: { scaling: none } }, { name: day, type: date }";
        using var observer = new RecordingObserver();
        var job = _bench.Job(
            _data,
            $"{{ model: m, dataset: memory, input_features: [{Inputs}], output_features: [{outputs}], trainer: {{ epochs: 1, optimizer: {{ type: adam }} }}, {keys} }}"
        );
        var trained = TrainingBench
            .Engine(_data)
            .Train(job with { Diagnoses = false, IsTrial = true }, observer);
        start = TrainingBench.StartOf(trained, _data);
        return new TestPackage(_bench.NewPath(), start);
    }
}
