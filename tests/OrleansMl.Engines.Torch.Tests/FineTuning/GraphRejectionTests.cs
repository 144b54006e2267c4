using System.Runtime.InteropServices;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Serving.Importing;
using OrleansMl.Core.Training;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.Training;

namespace OrleansMl.Engines.Torch.Tests.FineTuning;

/// <summary>A run that could not train an imported graph correctly ends with a message before its first step.</summary>
public sealed class GraphRejectionTests : IDisposable
{
    private const string All = "input_features: all\n";
    private const string Label = "output_features: [{ name: label, type: category }]\n";
    private const string From = "start_from: imported\n";

    private readonly TrainingBench _bench = new();
    private readonly RecordingObserver _observer = new();
    private readonly MemoryDataset _texts = TinyGraph.Texts(new MemoryDataset(120, 0, 30));

    public void Dispose()
    {
        _observer.Dispose();
        _bench.Dispose();
    }

    [Theory]
    [InlineData(
        "input_features: [{ name: input_ids, type: vector }]\n" + From,
        "the graph also needs 'attention_mask'"
    )]
    [InlineData(
        "input_features: [{ name: ids, column: input_ids, type: vector }, { name: mask, column: size, type: number }, { name: other, column: is_cat, type: binary }]\n"
            + From,
        "the graph has no input 'mask'"
    )]
    [InlineData(
        "input_features: [{ name: input_ids, column: tags, type: text }, { name: attention_mask, type: vector }]\n"
            + From,
        "Store token IDs as lists of integers"
    )]
    [InlineData(
        "input_features: [{ name: input_ids, type: vector, preprocessing: { scaling: min_max } }, { name: attention_mask, type: vector }]\n"
            + From,
        "gets its inputs unchanged"
    )]
    [InlineData(
        All + "start_from: { model: imported, cut: poled }",
        "no node of the graph computes a tensor 'poled'"
    )]
    [InlineData(
        All + "start_from: { model: imported, rates: { encoder.2: 0 } }",
        "no trainable part 'encoder.2'"
    )]
    [InlineData(
        All + "start_from: { model: imported, rates: { trunk: 0, heads: 0 } }",
        "nothing would be trained"
    )]
    [InlineData(
        All + From + "lora: { targets: [query] }",
        "no matrix product has 'query' in its path"
    )]
    [InlineData(All + From + "combiner: { hidden: [4] }", "are those of its ONNX graph")]
    [InlineData(
        All + From + "trainer: { adversarial: { epsilon: 0.1 } }",
        "'input_ids' takes INT64"
    )]
    public void A_configuration_that_does_not_fit_the_graph_is_rejected(
        string config,
        string expected
    ) =>
        Assert.Contains(
            expected,
            Assert
                .Throws<InvalidInputException>(() =>
                    Train(Label + config, TinyGraph.Encoder(3).Import(_bench))
                )
                .Message
        );

    [Fact]
    public void Graphs_and_data_that_cannot_be_trained_are_rejected_before_the_first_step()
    {
        var table = new MemoryDataset(20)
            .Number("a", row => row)
            .Number("b", row => row % 3)
            .Text("label", row => $"{row % 2}");
        var unknown = TinyGraph
            .Texts(new MemoryDataset(20))
            .Vector("ids", TinyGraph.Tokens, _ => [1, 2, 3, 4, 5, 30]);
        var start = TinyGraph.Encoder(3).Import(_bench);
        var job = _bench.Job(
            _texts,
            $"model: m\ndataset: memory\n{All}{Label}{From}",
            start: start
        );
        var truncated = start with { OnnxPath = _bench.NewPath() };
        File.WriteAllBytes(truncated.OnnxPath, File.ReadAllBytes(start.OnnxPath)[..900]);

        Rejects("the operator com.microsoft.Inverse (node 'Inverse_1')", () =>
            Train(
                All + Label + From,
                TinyGraph.Table(2, "Inverse", "com.microsoft").Import(_bench),
                table
            )
        );
        Rejects("depends on the other rows", () =>
            Train(
                All + Label + From,
                TinyGraph.Table(2, "Softmax", "", GraphWriter.Integer("axis", 0)).Import(_bench),
                table
            )
        );
        Rejects("takes token IDs from 0 to 29, but 'ids' contains 30", () =>
            Train(
                "input_features: [{ name: input_ids, column: ids, type: vector }, { name: attention_mask, type: vector }]\n"
                    + Label
                    + From,
                start,
                unknown
            )
        );
        Rejects("imported@1 cannot be trained, because it is truncated", () =>
            Train(All + Label + From, truncated)
        );
        Rejects("applies only to the fine-tuning of an imported", () =>
            _bench.Train(table, $"model: m\ndataset: memory\n{All}{Label}lora: 4", _observer)
        );
        Rejects("compute different values", () =>
            new TorchTrainingEngine(
                _texts,
                TimeProvider.System,
                reference: new OffByOnePercent()
            ).Train(job, _observer)
        );
        Rejects("Set trainer.batch_size to", () =>
            TrainingBench
                .Engine(_texts)
                .Train(
                    job with
                    {
                        Config = job.Config + "trainer: { batch_size: 65536 }",
                        MemoryLimitBytes = 1 << 28,
                    },
                    _observer
                )
        );
        Assert.Empty(_observer.Points);

        static void Rejects(string expected, Action train) =>
            Assert.Contains(expected, Assert.Throws<InvalidInputException>(train).Message);
    }

    private TrainingOutcome Train(string config, StartInput start, MemoryDataset? dataset = null) =>
        _bench.Train(
            dataset ?? _texts,
            $"model: m\ndataset: memory\n{config}",
            _observer,
            start: start
        );

    private sealed class OffByOnePercent(IInferenceSession? session = null)
        : IInferenceEngine,
            IInferenceSession
    {
        public ModelSignature Signature => session!.Signature;

        public long? InlineVolume => null;

        public ModelSignature ReadSignature(string path) => throw new NotSupportedException();

        public ForeignModel Read(IReadOnlyList<ModelSourceFile> files, string target) =>
            throw new NotSupportedException();

        public IInferenceSession Load(string path, ModelSignature signature) =>
            new OffByOnePercent(TrainingBench.Reference.Load(path, signature));

        public IReadOnlyList<InferenceTensor> Run(
            IReadOnlyList<InferenceTensor> inputs,
            IReadOnlyList<string> outputs,
            TensorMemory? memory = null
        ) =>
            [
                .. session!
                    .Run(inputs, outputs)
                    .Select(output =>
                        output with
                        {
                            Data = MemoryMarshal
                                .AsBytes<float>(
                                    Array.ConvertAll(
                                        MemoryMarshal.Cast<byte, float>(output.Data.Span).ToArray(),
                                        value => value * 1.01f
                                    )
                                )
                                .ToArray(),
                        }
                    ),
            ];

        public void Dispose() => session?.Dispose();
    }
}
