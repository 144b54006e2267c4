using OrleansMl.Contracts.Serving;
using OrleansMl.Engines.Torch.Tests.FineTuning;
using OrleansMl.Engines.Torch.Tests.Packaging;
using OrleansMl.Engines.Torch.Tests.Training;
using OrleansMl.Worker.Packaging;
using static OrleansMl.Engines.Torch.Tests.Packaging.TestPackage;

namespace OrleansMl.Engines.Torch.Tests.Simulation;

public sealed class GpuPackageTests : IDisposable
{
    private static readonly InferenceTensor[] Texts =
    [
        Tensor("example/input_ids", "INT64", [3, 2], 1L, 5, 2, 0, 3, 6),
        Tensor("example/attention_mask", "INT64", [3, 2], 1L, 1, 1, 0, 1, 1),
        Tensor("target/class/label", "INT64", [3], 0L, 1, 2),
    ];

    private readonly TrainingBench _bench = new();

    [Theory]
    [InlineData(3, "")]
    [InlineData(5, "lora: { rank: 2, targets: [dense] }")]
    [InlineData(null, "rates: { trunk: 0 }")]
    public void An_imported_model_gives_the_devices_gradients_without_a_cpu_tensor(
        int? scores,
        string keys
    ) => StrictPackage.AssertAgrees(Build(TinyGraph.Encoder(scores), keys), Texts);

    [Fact]
    public void Each_training_step_draws_new_dropout_masks()
    {
        var package = Build(TinyGraph.Encoder(3, dropout: true));

        StrictPackage.Use(package, strict =>
        {
            var steps = Enumerable
                .Range(0, 2)
                .Select(_ => strict.Run(package.Manifest.Training, Texts).Actual!)
                .ToList();

            Assert.Empty(strict.Gpu.Warnings);
            Assert.NotEqual(
                steps[0].SelectMany(PackageGraphs.FloatsOf),
                steps[1].SelectMany(PackageGraphs.FloatsOf)
            );
        });
    }

    [Fact]
    public void A_graph_whose_first_run_differs_stays_on_the_cpu_with_a_warning()
    {
        var package = Build(TinyGraph.Encoder(3));

        StrictPackage.Use(package, strict =>
        {
            Assert.Null(strict.Run(package.Manifest.Training, Texts, Scale).Actual);
            Assert.Null(strict.Run(package.Manifest.Training, Texts).Actual);
            Assert.NotNull(strict.Run(package.Manifest.Evaluation, Texts).Actual);
            Assert.Contains(
                "differ from ONNX Runtime's",
                Assert.Single(strict.Gpu.Warnings),
                StringComparison.Ordinal
            );
        });

        static InferenceTensor Scale(InferenceTensor output) =>
            Tensor(
                output.Name,
                "FP32",
                [.. output.Shape],
                [.. PackageGraphs.FloatsOf(output).Select(value => value * 1.05f)]
            );
    }

    public void Dispose() => _bench.Dispose();

    private TestPackage Build(TinyGraph graph, string keys = "") =>
        new(
            _bench.NewPath(),
            graph.Import(_bench),
            $"output_features: [{{ name: label, type: category, classes: [cat, ant, bee] }}], {keys}"
        );
}
