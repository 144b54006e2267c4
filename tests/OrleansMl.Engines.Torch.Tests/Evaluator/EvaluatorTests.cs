using Google.Protobuf;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.Inference;
using OrleansMl.Core.OnnxFiles;
using OrleansMl.Core.Serving;
using OrleansMl.Core.Serving.Pipelines;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Engines.Onnx.Evaluator;
using OrleansMl.Engines.Onnx.Models;
using OrleansMl.Engines.Onnx.Serving;
using OrleansMl.Engines.Torch.Export;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.Export;
using OrleansMl.Engines.Torch.Tests.Training;

namespace OrleansMl.Engines.Torch.Tests.Evaluator;

/// <summary>Tests the vectorized evaluator on the exporter's graphs.</summary>
public sealed class EvaluatorTests : IDisposable
{
    private const string Inputs = "model: m\ndataset: memory\ninput_features: all\n";

    private static readonly MemoryDataset Table = new MemoryDataset(160, 40)
        .Number("age", row => row % 9 == 0 ? double.NaN : row * 7 % 61)
        .Number("reading", row => 1e12 + (row % 17 * 0.5))
        .Integer("bytes", row => (1L << 40) + (row * 13 % 101))
        .Number("years", row => 0.5 + (row % 4))
        .Text("city", row => row % 11 == 0 ? null : $"city{row % 5}")
        .Boolean("member", row => row % 2 == 0)
        .Boolean("verified", row => row % 7 == 0 ? null : row % 5 < 2)
        .Date("seen", row => row % 13 == 0 ? null : row % 50 * 173 * DateTransform.Hour)
        .Vector("position", 2, row => [row % 3, row % 8])
        .Boolean("bought", row => (row % 5) + (row % 3) > 3)
        .Number("spent", row => (row % 5) + (row % 4))
        .Number("visits", row => row % 6)
        .Text("segment", row => $"s{row % 3}");

    private readonly TrainingBench _bench = new();

    public static TheoryData<int> Seeds => [.. Enumerable.Range(0, 60)];

    public void Dispose() => _bench.Dispose();

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Random_models_reach_the_leaves_and_outputs_of_ONNX_Runtime_with_and_without_vectors(
        int seed
    )
    {
        var random = new RandomModel(seed);
        var model = OnnxExporter.Build(random.Members, encoderOf: null).Model.Proto;
        // The leaves are random doubles, so sums with the same bits have the same leaves.
        string[] sums =
        [
            .. model
                .Graph.Node.Where(node => node.OpType == "TreeEnsemble")
                .Select(node => node.Output[0]),
        ];
        model.Graph.Output.AddRange(sums.Select(name => Declare(name, "FP64", -1, -1)));
        using var runtime = Load(model, useEvaluator: false);
        using var session = Load(model);
        Assert.Null(session.Engine.Fallback);
        using var file = new MemoryStream(model.ToByteArray());
        var outline = GraphOutline.Read(OnnxField.ModelOf(file));
        var scalar = new GraphCompiler(outline, usesVectors: false)
            .Compile(session.Signature, int.MaxValue)
            .Evaluator;

        var hasOnlyTrees = Array.TrueForAll(random.Members, member => member.Trees.Count > 0);
        foreach (var rows in new[] { 1, 300 })
        {
            var inputs = random.NextRows(rows, withInfinities: hasOnlyTrees);
            var outputs = session.Evaluator!.TryRun(inputs, [], memory: null);
            Assert.NotNull(outputs);
            AssertClose(runtime.Run(inputs, []), outputs, exact: sums);
            AssertClose(
                scalar.TryRun(inputs, [], new TensorMemory())!,
                outputs,
                exact: [.. outputs.Select(output => output.Name)]
            );
        }

        // An infinite score of a linear model sends its whole call to ONNX Runtime, so these calls have one row each.
        string[] names = [.. session.Signature.Outputs.Select(output => output.Name).Reverse()];
        for (var call = 0; call < 10; call++)
        {
            var inputs = random.NextRows(1, withInfinities: true);
            Array.Reverse(inputs);
            AssertClose(runtime.Run(inputs, names), session.Run(inputs, names), exact: sums);
        }
    }

    [Theory]
    [InlineData("")]
    [InlineData("model_type: trees")]
    [InlineData(
        "model_type: ensemble\nmembers: [{ model_type: trees, weight: 2 }, { model_type: trees, trees: { extra_trees: true } }, { trainer: { optimizer: { type: newton } } }]"
    )]
    public void Models_with_default_settings_get_the_evaluator(string kind) =>
        AssertEvaluated(
            $$"""
            {{kind}}
            output_features:
              - { name: bought, type: binary }
              - { name: spent, type: number }
              - { name: segment, type: category }
            """
        );

    [Theory]
    [InlineData("")]
    [InlineData("model_type: trees")]
    public void Models_with_other_losses_get_the_evaluator(string kind)
    {
        AssertEvaluated(
            $$"""
            {{kind}}
            output_features:
              - { name: bought, type: binary, threshold: f1 }
              - { name: visits, type: number, loss: { type: poisson }, exposure: years }
            """
        );
        AssertEvaluated(
            $$"""
            {{kind}}
            output_features:
              - { name: reading, type: number, loss: { type: huber } }
              - { name: low, column: spent, type: number, loss: { type: quantile, quantile: 0.1 } }
              - { name: high, column: spent, type: number, loss: { type: quantile, quantile: 0.9 } }
            """
        );
    }

    [Fact]
    public void The_sigmoid_of_early_releases_keeps_its_small_probabilities()
    {
        var model = Graph((graph, x) => graph.Node("Sigmoid", [x]));
        using var runtime = Load(model, useEvaluator: false);
        using var session = Load(model);
        var logits = Enumerable.Range(-200, 400).SelectMany(i => BitConverter.GetBytes(i / 10f));
        InferenceTensor[] inputs =
        [
            new()
            {
                Name = "x",
                Datatype = "FP32",
                Shape = [400, 1],
                Data = logits.ToArray(),
            },
        ];

        Assert.Null(session.Engine.Fallback);
        AssertClose(runtime.Run(inputs, []), session.Run(inputs, []));
    }

    [Fact]
    public void ONNX_Runtime_serves_a_model_that_is_unsupported_too_large_or_computed_differently()
    {
        var supported = Graph((graph, x) => graph.Node("Neg", [x]));
        var large = supported.Clone();
        large.ProducerVersion = new string('0', 32 << 20);
        // Only the rounding errors remain of exp(x) × exp(−x) − 1.
        var different = Graph(
            (graph, x) =>
            {
                var one = graph.Node(
                    "Mul",
                    [graph.Node("Exp", [x]), graph.Node("Exp", [graph.Node("Neg", [x])])]
                );
                return graph.Node("Sub", [one, graph.Floats([], 1)]);
            }
        );

        Assert.Equal(SessionEngine.Vectorized, EngineOf(supported).Name);
        SessionEngine[] fallbacks =
        [
            EngineOf(supported, useEvaluator: false),
            EngineOf(Graph((graph, x) => graph.Node("Relu", [x]))),
            EngineOf(large),
            EngineOf(different),
        ];
        Assert.All(fallbacks, engine => Assert.Equal(SessionEngine.OnnxRuntime, engine.Name));
        Assert.Distinct(fallbacks.Select(engine => engine.Fallback).Append(null));

        SessionEngine EngineOf(ModelProto model, bool useEvaluator = true)
        {
            using var session = Load(model, useEvaluator);
            return session.Engine;
        }
    }

    [Fact]
    public void Invalid_requests_get_the_errors_of_ONNX_Runtime()
    {
        var plan = TrainingPlanner
            .Plan(Inputs + "output_features: [{ name: segment, type: category }]", Table.Manifest)
            .Model;
        var model = OnnxExporter
            .Build([new(plan, [.. RandomParameters.Of(plan, seed: 1)])], encoderOf: null)
            .Model.Proto;
        using var runtime = Load(model, useEvaluator: false, maxOutputBytes: 1000);
        using var session = Load(model, maxOutputBytes: 1000);
        InferenceTensor[] valid =
        [
            .. session.Signature.Inputs.Select(input => new InferenceTensor
            {
                Name = input.Name,
                Datatype = input.Datatype,
                Shape = [1, input.Shape[1]],
                Data =
                    input.Datatype == "BYTES"
                        ? TensorValues.OfTexts("city1")
                        : new byte[input.Shape[1] * TensorDatatypes.SizeOf(input.Datatype)!.Value],
            }),
        ];
        Assert.NotNull(session.Evaluator?.TryRun(valid, [], memory: null));

        AssertSameError(valid, "unknown");
        AssertSameError(valid[1..]);
        AssertSameError([.. valid, valid[0]]);
        AssertSameError(Array.ConvertAll(valid, input => TensorRows.Take(input, new int[100])));
        AssertSameError(
            Array.ConvertAll(valid, input =>
                input.Datatype == "BOOL" ? input with { Data = new byte[] { 2 } } : input
            )
        );
        foreach (var (i, input) in valid.Index())
        {
            InferenceTensor[] damaged =
            [
                input with
                {
                    Name = "other",
                },
                input with
                {
                    Datatype = "INT32",
                },
                input with
                {
                    Shape = [.. input.Shape, 1],
                },
                input with
                {
                    Shape = [-1, input.Shape[1]],
                },
                input with
                {
                    Data = input.Data[..^1],
                },
                input with
                {
                    Data = (byte[])[.. input.Data.Span, 0],
                },
                TensorRows.Take(input, [0, 0]),
            ];
            foreach (var tensor in damaged)
                AssertSameError([.. valid[..i], tensor, .. valid[(i + 1)..]]);
        }

        void AssertSameError(InferenceTensor[] inputs, params string[] outputs) =>
            Assert.Equal(
                Assert.Throws<InvalidInputException>(() => runtime.Run(inputs, outputs)).Message,
                Assert.Throws<InvalidInputException>(() => session.Run(inputs, outputs)).Message
            );
    }

    private static void AssertClose(
        IReadOnlyList<InferenceTensor> expected,
        IReadOnlyList<InferenceTensor> actual,
        params string[] exact
    )
    {
        Assert.Equal(expected.Select(Describe), actual.Select(Describe));
        foreach (var (reference, output) in expected.Zip(actual))
        {
            if (reference.Data.Span.SequenceEqual(output.Data.Span))
                continue;

            Assert.True(
                output.Datatype is "FP32" or "FP64" && !exact.Contains(output.Name),
                $"{output.Name} differs."
            );
            foreach (
                var (a, b) in TensorValues.Numbers(reference).Zip(TensorValues.Numbers(output))
            )
                Assert.Equal(a, b, tolerance: (1e-6 * Math.Abs(b)) + 1e-37);
        }

        static string Describe(InferenceTensor tensor) =>
            $"{tensor.Name} {tensor.Datatype} {string.Join('×', tensor.Shape)}";
    }

    private static ValueInfoProto Declare(string name, string datatype, params long[] shape) =>
        OnnxExporter.ValueInfo(
            new TensorSignature
            {
                Name = name,
                Datatype = datatype,
                Shape = shape,
            },
            nameBatch: false
        );

    private static ModelProto Graph(Func<GraphWriter, string, string> write)
    {
        var graph = new GraphProto { Name = "test", Input = { Declare("x", "FP32", -1, 1) } };
        graph.Output.Add(Declare(write(new GraphWriter(graph), "x"), "FP32", -1, 1));
        return new ModelProto
        {
            IrVersion = 8,
            ProducerName = "OrleansMl",
            Graph = graph,
            OpsetImport = { new OperatorSetIdProto { Version = 17 } },
        };
    }

    private void AssertEvaluated(string config)
    {
        using var observer = new RecordingObserver();
        var outcome = _bench.Train(Table, Inputs + config, observer);
        using var session = (OnnxInferenceSession)
            TrainingBench.Reference.Load(outcome.OnnxPath, outcome.Signature!);
        var sample = GoldenSample.Parse(File.ReadAllBytes(outcome.GoldenPath));

        Assert.Null(session.Engine.Fallback);
        Assert.True(session.Engine.Bytes > 0);
        // From here on, a call that reaches ONNX Runtime fails.
        session.Terminate();
        GoldenCheck.Verify(session, sample);
    }

    private OnnxInferenceSession Load(
        ModelProto model,
        bool useEvaluator = true,
        long maxOutputBytes = int.MaxValue
    )
    {
        var path = _bench.NewPath();
        File.WriteAllBytes(path, model.ToByteArray());
        var options = new OnnxEngineOptions
        {
            UseVectorizedEvaluator = useEvaluator,
            MaxOutputBytes = maxOutputBytes,
        };
        var engine = new OnnxInferenceEngine(
            Options.Create(options),
            TimeProvider.System,
            NullLogger<OnnxInferenceEngine>.Instance
        );
        return (OnnxInferenceSession)engine.Load(path, engine.ReadSignature(path));
    }
}
