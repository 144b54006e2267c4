using Microsoft.ML.OnnxRuntime;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Gradients;
using OrleansMl.Core.Graphs.Gradients.Rules;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Engines.Torch.Graphs;
using TorchSharp;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;
using static TorchSharp.torch;

namespace OrleansMl.Engines.Torch.Tests.Graphs.Gradients;

/// <summary>Compares each operator's gradient in ONNX Runtime with LibTorch's autograd.</summary>
public sealed class OperatorGradientTests : IDisposable
{
    /// <summary>The node tests that cannot be compared, by a part of their name.</summary>
    private static readonly string[] Excluded =
    [
        // These repeat other tests with the operator's function body.
        "expanded",
        // The gradient at 1 is infinite.
        "acosh_example",
    ];

    private readonly DisposeScope _scope = NewDisposeScope();

    public OperatorGradientTests() => manual_seed(1);

    public void Dispose() => _scope.Dispose();

    [Fact]
    public void Every_rule_agrees_on_the_node_tests_of_the_onnx_package()
    {
        var package = TestPython.FindPackages("onnx", "onnxscript");
        Assert.SkipWhen(package is null, "Python lacks a current onnx package.");

        List<string> failures = [];
        List<string> passed = [];
        foreach (
            var folder in Directory
                .GetDirectories(Path.Combine(package, "backend", "test", "data", "node"))
                .Order()
        )
        {
            using var scope = NewDisposeScope();
            if (
                Excluded.Any(Path.GetFileName(folder).Contains)
                || LoadNodeTest(folder) is not { } test
            )
                continue;

            if (Record.Exception(test.AssertMatchesInterpreter) is { } error)
                failures.Add(
                    $"{Path.GetFileName(folder)}: {error.Message.ReplaceLineEndings(" ")}"
                );
            else
                passed.Add(test.Forward.Graph.Node[0].OpType);
        }

        TestContext.Current.TestOutputHelper?.WriteLine($"{passed.Count} node tests passed");
        Assert.True(failures.Count == 0, string.Join('\n', failures));
        Assert.Empty(RuleTable.Rules.Keys.Except(passed).Except(["Cast", "CastLike"]));
    }

    [Theory]
    [InlineData("Conv")]
    [InlineData("ConvTranspose")]
    public void Convolutions_agree_for_random_geometries_and_other_image_sizes(string operation)
    {
        var random = new Random(1);
        for (var i = 0; i < 45; i++)
        {
            var (rank, groups, inputs, outputs) = (
                1 + (i % 3),
                random.Next(1, 4),
                random.Next(1, 3),
                random.Next(1, 3)
            );
            var (kernel, isSame) = (Draw(rank, 1, 4), i % 5 == 0 && operation == "Conv");
            var graph = new TestGraph().Node(
                operation,
                "x w b",
                "y",
                ("group", groups),
                ("strides", Draw(rank, 1, i % 2 == 0 ? 1 : 3)),
                ("dilations", Draw(rank, 1, isSame ? 1 : 2)),
                isSame
                    ? ("auto_pad", i < 25 ? "SAME_UPPER" : "SAME_LOWER")
                    : ("pads", Draw(2 * rank, 0, 2))
            );
            long[] weights =
                operation == "Conv"
                    ? [groups * outputs, inputs, .. kernel]
                    : [groups * inputs, outputs, .. kernel];

            AssertAgrees(
                graph,
                [3, groups * inputs, .. Draw(rank, 7, 10)],
                [2, groups * inputs, .. Draw(rank, 7, 10)],
                ("w", weights),
                ("b", [groups * outputs])
            );
        }

        int[] Draw(int count, int min, int max) =>
            [.. Enumerable.Range(0, count).Select(_ => random.Next(min, max + 1))];
    }

    [Theory]
    [InlineData("LSTM", 4, "bidirectional", "y last cell", 0)]
    [InlineData("LSTM", 4, "reverse", "_ _ cell", 0)]
    [InlineData("GRU", 3, "bidirectional", "y last", 0)]
    [InlineData("GRU", 3, "bidirectional", "_ last", 1)]
    [InlineData("RNN", 1, "bidirectional", "y last", 0)]
    public void Recurrent_layers_agree_with_sequence_lengths_and_initial_states(
        string operation,
        int gates,
        string direction,
        string outputs,
        int resetsAfter
    )
    {
        var directions = direction == "bidirectional" ? 2 : 1;
        var graph = new TestGraph(outputs: outputs.Replace('_', ' '))
            .Add(
                new TensorProto
                {
                    Name = "lengths",
                    DataType = (int)DataType.Int32,
                    Dims = { 3 },
                    Int32Data = { 2, 5, 1 },
                }
            )
            .Node(
                operation,
                operation == "LSTM" ? "x w r b lengths h c" : "x w r b lengths h",
                outputs,
                [
                    ("hidden_size", 2),
                    ("direction", direction),
                    .. Enumerable.Repeat(("linear_before_reset", (object)1), resetsAfter),
                ]
            );

        AssertAgrees(
            graph,
            [6, 3, 4],
            [5, 3, 4],
            ("w", [directions, gates * 2, 4]),
            ("r", [directions, gates * 2, 2]),
            ("b", [directions, gates * 4]),
            ("h", [directions, 3, 2]),
            ("c", [directions, 3, 2])
        );
    }

    [Theory]
    [InlineData(2, 2)]
    [InlineData(3, 3)]
    [InlineData(3, 2)]
    public void Max_pooling_gives_the_gradient_to_the_first_of_equal_elements(int size, int stride)
    {
        var graph = new TestGraph()
            .Node("Relu", "x", "positive")
            .Node(
                "MaxPool",
                "positive",
                "y",
                ("kernel_shape", new[] { size, size }),
                ("strides", new[] { stride, stride })
            );

        new GradientCase(
            OnnxModel.Of(graph.Proto),
            new() { ["x"] = randn(2, 16, 11, 8).round() },
            ["x"]
        ).AssertMatchesInterpreter();
    }

    [Theory]
    [InlineData("x")]
    [InlineData("x length")]
    [InlineData("x lengths")]
    public void An_element_of_a_split_sequence_agrees(string inputs)
    {
        var graph = new TestGraph()
            .Integers("lengths", 1, 4)
            .Add(
                new TensorProto
                {
                    Name = "length",
                    DataType = (int)DataType.Int64,
                    Int64Data = { 3 },
                }
            )
            .Add(
                new TensorProto
                {
                    Name = "last",
                    DataType = (int)DataType.Int64,
                    Int64Data = { -1 },
                }
            )
            .Node("SplitToSequence", inputs, "parts", ("axis", 1))
            .Node("SequenceAt", "parts last", "y");

        AssertAgrees(graph, [3, 5], [2, 5]);
    }

    [Theory]
    [InlineData(1, 3)]
    [InlineData(3, 1)]
    public void Broadcasting_is_right_if_the_sample_or_the_batch_has_one_row(
        long rows,
        long sampleRows
    )
    {
        var graph = new TestGraph()
            .Node("Tanh", "w", "row")
            .Node("Mul", "x row", "scaled")
            .Node("Cast", "scaled", "wide", ("to", (int)DataType.Double))
            .Node("Sigmoid", "wide", "squashed")
            .Node("CastLike", "squashed x", "narrow")
            .Node("Einsum", "narrow row x", "y", ("equation", "...i,...i,...j->..."));

        AssertAgrees(graph, [rows, 4], [sampleRows, 4], ("w", [1, 4]));
    }

    [Theory]
    [InlineData(1, "scale bias")]
    [InlineData(5, "scale bias")]
    [InlineData(5, "bias")]
    public void Batch_normalization_agrees_if_it_is_called_twice_or_frozen_or_given_one_value(
        long rows,
        string trained
    )
    {
        var graph = new TestGraph()
            .Random("scale", 3)
            .Random("bias", 3)
            .Random("mean", 3)
            .Random("variance", 3)
            .Node("BatchNormalization", "x scale bias mean variance", "once", ("momentum", 0.7f))
            .Node("Exp", "once", "bent")
            .Node("BatchNormalization", "bent scale bias mean variance", "y");
        var values = graph.Parameters($"{trained} mean variance");
        values["x"] = randn(rows, 3);

        new GradientCase(OnnxModel.Of(graph.Proto), values, trained.Split(' '))
        {
            Statistics = ["mean", "variance"],
        }.AssertMatchesInterpreter();
    }

    [Fact]
    public void Each_dropout_has_its_own_mask_which_the_loss_and_the_gradient_share()
    {
        var graph = new TestGraph()
            .Number("ratio", 0.2f)
            .Node("Dropout", "x ratio", "frozen")
            .Node("Mul", "frozen w", "product")
            .Node("Dropout", "product", "first")
            .Node("Dropout", "product", "second")
            .Node("Add", "first second", "y");
        var test = new GradientCase(
            OnnxModel.Of(graph.Proto),
            new()
            {
                ["x"] = ones(20_000),
                ["w"] = ones(20_000),
                ["seed0"] = ones(20_000),
            },
            ["w"]
        )
        {
            Dropout = true,
        };

        var outputs = GradientCase.Run(test.Differentiate(), test.Values);

        var gradient = outputs["gradient/w"];
        Assert.Equal([0, 2.5f, 5], gradient.data<float>().Distinct().Order());
        Assert.InRange(gradient.eq(0).sum().ToDouble() / 20_000, 0.35, 0.45);
        Assert.Equal(gradient.sum().ToDouble(), outputs["loss"].ToDouble());
    }

    [Fact]
    public void A_branch_on_a_shape_is_differentiated_and_a_batch_that_takes_the_other_fails()
    {
        var graph = Branching(
            new TestGraph()
                .Integers("limit", 4)
                .Node("Size", "x", "size")
                .Node("Less", "size limit", "condition")
        );
        var test = new GradientCase(
            OnnxModel.Of(graph.Proto),
            new() { ["x"] = randn(3), ["w"] = randn(1) },
            ["w"]
        )
        {
            Sample = { ["x"] = randn(2) },
        };

        test.AssertMatchesInterpreter();
        (test.Values["x"], test.Values["seed0"]) = (randn(5), randn(5));

        var error = Assert.Throws<OnnxRuntimeException>(() =>
            GradientCase.Run(test.Differentiate(), test.Values)
        );
        Assert.Contains(
            "If (node 'y') must take the same branch for every batch",
            error.Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void An_operator_without_a_gradient_is_rejected_only_on_the_gradient_path()
    {
        var sampled = new TestGraph()
            .Random("grid", 1, 2, 2, 2)
            .Random("w", 2)
            .Node("GridSample", "x grid", "warped")
            .Node("Mul", "warped w", "y");
        var branching = Branching(new TestGraph().Random("w", 1).Node("IsNaN", "x", "condition"));

        Assert.Null(GraphGradients.FindObstacle(OnnxModel.Of(sampled.Proto), ["y"], ["w"]));
        Assert.Equal(
            "the operator GridSample (node 'warped') cannot be differentiated.",
            Reject(sampled, "grid")
        );
        Assert.Equal(
            "the operator If (node 'y') cannot be differentiated with a condition that depends on the data.",
            Reject(branching, "w")
        );
        Assert.Equal(
            "no gradient reaches any of its trained weights.",
            Reject(new TestGraph().Random("w", 1).Node("Round", "w", "y"), "w")
        );
        Assert.Equal("it has no tensor 'v'.", Reject(sampled, "v"));

        static string Reject(TestGraph graph, string parameter) =>
            Assert
                .Throws<InvalidDataException>(() =>
                    GraphGradients.Add(OnnxModel.Of(graph.Proto), "y", [parameter], [], _ => [])
                )
                .Message;
    }

    private static TestGraph Branching(TestGraph graph) =>
        graph.Node(
            "If",
            "condition",
            "y",
            ("then_branch", new TestGraph("", "z").Node("Mul", "x w", "z")),
            ("else_branch", new TestGraph("", "z").Node("Add", "x w", "z"))
        );

    /// <summary>Checks the gradients of some weights, and that of <c>x</c>, whose shape stays dynamic, through a gain.</summary>
    private static void AssertAgrees(
        TestGraph graph,
        long[] shape,
        long[] sampleShape,
        params (string Name, long[] Shape)[] weights
    )
    {
        graph.Graph.Input.Clear();
        graph.Graph.Input.Add(new TestGraph("data").Graph.Input);
        graph.Node("Mul", "data gain", "x");

        var values = weights.ToDictionary(weight => weight.Name, weight => randn(weight.Shape));
        values["gain"] = tensor(0.7f);
        string[] parameters = [.. values.Keys];
        values["data"] = randn(shape);
        new GradientCase(OnnxModel.Of(graph.Proto), values, parameters)
        {
            Sample = { ["data"] = randn(sampleShape) },
        }.AssertMatchesInterpreter();
    }

    /// <summary>Returns a node test whose FP32 inputs are parameters; null if it has nothing to differentiate.</summary>
    private static GradientCase? LoadNodeTest(string folder)
    {
        var model = OnnxModel.Read(() => File.OpenRead(Path.Combine(folder, "model.onnx")));
        if (!BackendNodeTests.IsSupported(model) || model.Graph.Node is not [var node])
            return null;

        var values = model
            .Graph.Input.Index()
            .ToDictionary(
                input => input.Item.Name,
                input =>
                    GraphTensors.Load(
                        model,
                        TensorProto.Parser.ParseFrom(
                            File.ReadAllBytes(
                                Path.Combine(folder, "test_data_set_0", $"input_{input.Index}.pb")
                            )
                        )
                    )
            );

        // The package has no FP32 tests of these operators.
        if (node.OpType is "CumSum" or "Einsum" or "ReduceLogSumExp" or "Trilu")
        {
            var operands = model
                .Graph.Input.Take(node.OpType == "Einsum" ? node.Input.Count : 1)
                .ToList();
            operands.ForEach(input =>
                values[input.Name] = values[input.Name].to(ScalarType.Float32)
            );
            foreach (var value in operands.Concat(model.Graph.Output))
                value.Type.TensorType.ElemType = (int)DataType.Float;
        }
        if (model.Graph.Output[0].Type() is not DataType.Float)
            return null;

        var differentiable = node.OpType switch
        {
            "Dropout" or "Pad" or "Resize" or "Upsample" => 1,
            "Attention" or "BatchNormalization" => 3,
            _ => node.Input.Count,
        };
        string[] parameters =
        [
            .. node
                .Input.Take(differentiable)
                .Where(name =>
                    values.GetValueOrDefault(name)
                        is { dtype: ScalarType.Float32, NumberOfElements: > 0 }
                ),
        ];
        if (node.OpType == "LayerNormalization")
            model.Graph.Output.RemoveWhere(output => output.Name != node.Output[0]);

        return
            GraphGradients.FindObstacle(
                model,
                [.. model.Graph.Output.Select(output => output.Name)],
                parameters
            )
                is null
            ? new(model, values, parameters)
            : null;
    }
}
