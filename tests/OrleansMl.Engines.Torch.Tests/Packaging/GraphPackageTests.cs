using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Graphs.Gradients;
using OrleansMl.Core.Graphs.Running;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.FineTuning;
using OrleansMl.Engines.Torch.Tests.Training;
using OrleansMl.Worker.Packaging;
using static OrleansMl.Engines.Torch.Tests.Packaging.TestPackage;

namespace OrleansMl.Engines.Torch.Tests.Packaging;

/// <summary>Imported models become packages without a dataset.</summary>
public sealed class GraphPackageTests : IDisposable
{
    private const string Label =
        "output_features: [{ name: label, type: category, classes: [cat, ant, bee] }]";

    private static readonly InferenceTensor[] Request =
    [
        Tensor("input_ids", "INT64", [3, 2], 1L, 5, 2, 0, 3, 6),
        Tensor("attention_mask", "INT64", [3, 2], 1L, 1, 1, 0, 1, 1),
    ];
    private static readonly InferenceTensor[] Examples =
    [
        .. Request.Select(tensor => tensor with { Name = $"example/{tensor.Name}" }),
        Tensor("target/class/label", "INT64", [3], 0L, 1, 2),
    ];

    private readonly TrainingBench _bench = new();

    [Theory]
    [InlineData(3, "", 9)]
    [InlineData(5, "lora: { rank: 2, targets: [dense] }", 6)]
    [InlineData(null, "rates: { trunk: 0 }", 2)]
    public void An_imported_model_learns_and_its_version_is_trained_again(
        int? scores,
        string keys,
        int tensors
    )
    {
        var package = new TestPackage(
            _bench.NewPath(),
            TinyGraph.Encoder(scores).Import(_bench),
            $"{Label}, {keys}"
        );

        package.Train(Examples, steps: 40, rate: 0.5f);
        var version = package.Register();
        var next = new TestPackage(_bench.NewPath(), version);

        Assert.Equal(tensors, package.Weights.Count);
        Assert.Equal([1], package.Run(package.Manifest.Evaluation, Examples)["accuracy"]);
        package.AssertPredictsLike(version, Request, Examples);
        next.AssertPredictsLike(version, Request, Examples);
        Assert.Equal(package.Manifest.Parameters.Order(), next.Manifest.Parameters.Order());
        Assert.Equal(scores is null, next.Manifest.Features is not null);

        using var observer = new RecordingObserver();
        TrainingBench.CheckExport(
            _bench.Train(
                TinyGraph.Texts(new MemoryDataset(24, 6, 6)),
                "{ model: m, dataset: memory, start_from: before, input_features: all, output_features: [{ name: label, type: category }], trainer: { epochs: 1 } }",
                observer,
                start: next.Register()
            )
        );
    }

    [Fact]
    public void Dropout_is_active_only_in_the_training_graph()
    {
        var package = new TestPackage(
            _bench.NewPath(),
            TinyGraph.Encoder(3, dropout: true).Import(_bench),
            Label
        );

        Assert.NotEqual(
            package.Run(package.Manifest.Evaluation, Examples)["loss"],
            package.Run(package.Manifest.Training, Examples)["loss"]
        );
        package.AssertPredictsLike(package.Register(), Request, Examples);
        Assert.Equal(["cat", "ant", "bee"], package.Manifest.Targets[0].Classes);
    }

    [Fact]
    public void Images_and_named_columns_fill_the_inputs_of_a_graph()
    {
        var images = new TestPackage(
            _bench.NewPath(),
            TinyGraph.Convolutional(6, 3).Import(_bench),
            $"{Label}, input_features: [{{ name: input.1, column: scan, type: image }}]"
        );
        var table = new TestPackage(
            _bench.NewPath(),
            TinyGraph
                .Table(1)
                .Import(_bench, signature =>
                    signature with
                    {
                        Inputs = [signature.Inputs[0] with { Columns = ["a", "b"] }],
                    }
                ),
            "output_features: [{ name: Y, type: number }, { name: late, type: binary }, { name: topics, type: tags, classes: [x, y] }, { name: stars, type: ordinal, classes: ['1', '2', '3'] }]"
        );

        Assert.True(
            images.Manifest
                is {
                    Inputs: [{ Name: "scan", Resize: { Height: 6, Channels: 1 } }],
                    Statistics.Count: 2
                }
        );
        Assert.Equal(["a", "b"], table.Manifest.Inputs.Select(input => input.Name));
        table.AssertPredictsLike(
            table.Register(),
            [Tensor("X", "FP32", [1, 2], 1f, 2)],
            [Tensor("example/a", "FP32", [1, 1], 1f), Tensor("example/b", "FP32", [1, 1], 2f)]
        );
    }

    // At the initial weights, this gradient is zero whatever the graph computes.
    [Fact]
    public void An_error_of_one_percent_in_the_gradient_of_an_adapter_is_found()
    {
        const string Output = "gradient/encoder.0.dense.weight.lora_down";
        var error = Assert.Throws<InvalidInputException>(() =>
            new TestPackage(
                _bench.NewPath(),
                TinyGraph.Encoder(3).Import(_bench),
                $"{Label}, lora: 2",
                runner: new SkewedRunner(Output)
            )
        );
        Assert.Contains($"different values for '{Output}'", error.Message);
    }

    [Theory]
    [InlineData("", "model.output_features: imported@1 was imported")]
    [InlineData("output_features: [{ name: label, type: category }]", "list the classes")]
    [InlineData($"{Label}, cut: poled", "model.cut: no node")]
    [InlineData($"{Label}, rates: {{ trunk: 0, heads: 0 }}", "nothing would be trained")]
    [InlineData($"{Label}, input_features: [{{ name: ids, type: vector }}]", "got 'ids'")]
    [InlineData(Label, "batch size is fixed at 1", 1)]
    public void A_job_that_cannot_work_is_rejected(string keys, string message, int batch = -1) =>
        Assert.Contains(
            message,
            Assert
                .Throws<InvalidInputException>(() =>
                    new TestPackage(
                        _bench.NewPath(),
                        TinyGraph.Encoder(3, batch: batch).Import(_bench),
                        keys
                    )
                )
                .Message
        );

    public void Dispose() => _bench.Dispose();

    private sealed class SkewedRunner(string name) : IGraphRunner
    {
        public IReadOnlyList<ProbedTensor> Probe(
            string path,
            IReadOnlyList<InferenceTensor> inputs
        ) => Runner.Probe(path, inputs);

        public IReadOnlyList<IReadOnlyList<InferenceTensor>> Run(
            string path,
            IReadOnlyList<IReadOnlyList<InferenceTensor>> batches
        ) => [.. Runner.Run(path, batches).Select(outputs => outputs.Select(Skew).ToList())];

        private InferenceTensor Skew(InferenceTensor output) =>
            output.Name == name
                ? Tensor(
                    name,
                    "FP32",
                    [.. output.Shape],
                    Array.ConvertAll(PackageGraphs.FloatsOf(output), value => value * 1.01f)
                )
                : output;
    }
}
