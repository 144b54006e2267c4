using System.Runtime.InteropServices;
using Google.Protobuf;
using Microsoft.ML.OnnxRuntime;
using OrleansMl.Contracts;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Engines.Torch.Acceleration;
using OrleansMl.Engines.Torch.Graphs;
using OrleansMl.Engines.Torch.Graphs.Operators;
using TorchSharp;
using static TorchSharp.torch;
using F = TorchSharp.torch.nn.functional;

namespace OrleansMl.Engines.Torch.Tests.Graphs;

public sealed class CompiledGraphTests : IDisposable
{
    private static readonly int[] Twos = [2, 2];

    private readonly DisposeScope _scope = NewDisposeScope();

    public CompiledGraphTests() => manual_seed(1);

    /// <summary>Options that TensorFlow's converter emits, and that neither PyTorch nor the node tests cover.</summary>
    private static Dictionary<string, (TestGraph Graph, long[] Shape)> Variants =>
        new()
        {
            ["Keras LSTM"] = (
                Recurrent(
                    "LSTM",
                    4,
                    "x w r b",
                    (
                        "activations",
                        new[] { "HardSigmoid", "Tanh", "Tanh", "HardSigmoid", "Relu", "Tanh" }
                    ),
                    ("clip", 1.5f)
                ),
                [5, 2, 3]
            ),
            ["LSTM with lengths"] = (
                Recurrent("LSTM", 4, "x w r b lengths").Integers("long", 5, 3),
                [5, 2, 3]
            ),
            ["fused GRU"] = (Recurrent("GRU", 3, "x w r b", ("linear_before_reset", 1)), [5, 2, 3]),
            ["GRU that resets first"] = (Recurrent("GRU", 3, "x w r b"), [5, 2, 3]),
            ["same convolution"] = (
                new TestGraph()
                    .Random("w", 4, 1, 4, 3)
                    .Node(
                        "Conv",
                        "x w",
                        "y",
                        ("auto_pad", "SAME_UPPER"),
                        ("strides", Twos),
                        ("group", 2)
                    ),
                [2, 2, 7, 8]
            ),
            ["same transposed convolution"] = (
                new TestGraph()
                    .Random("w", 2, 3, 3, 3)
                    .Random("b", 3)
                    .Node(
                        "ConvTranspose",
                        "x w b",
                        "y",
                        ("auto_pad", "SAME_UPPER"),
                        ("strides", Twos)
                    ),
                [2, 2, 4, 5]
            ),
            ["uneven average"] = (
                new TestGraph().Node(
                    "AveragePool",
                    "x",
                    "y",
                    ("kernel_shape", new[] { 3, 3 }),
                    ("pads", new[] { 0, 1, 1, 2 }),
                    ("strides", Twos),
                    ("ceil_mode", 1)
                ),
                [2, 2, 7, 8]
            ),
            ["uneven maximum"] = (
                new TestGraph().Node(
                    "MaxPool",
                    "x",
                    "y",
                    ("kernel_shape", new[] { 3, 3 }),
                    ("pads", new[] { 0, 1, 1, 2 }),
                    ("strides", Twos),
                    ("ceil_mode", 1)
                ),
                [2, 2, 7, 8]
            ),
            ["old resize"] = (
                new TestGraph { Opset = 10 }
                    .Add(TensorProtos.Floats("s", [4], [1, 1, 0.6f, 1.7f]))
                    .Node("Resize", "x s", "y"),
                [1, 2, 7, 8]
            ),
            ["old upsample"] = (
                new TestGraph { Opset = 9 }
                    .Add(TensorProtos.Floats("s", [4], [1, 1, 2, 3]))
                    .Node("Upsample", "x s", "y", ("mode", "linear")),
                [1, 2, 3, 4]
            ),
            ["old softmax"] = (new TestGraph { Opset = 11 }.Node("Softmax", "x", "y"), [2, 3, 4]),
        };

    public static TheoryData<string> VariantNames => [.. Variants.Keys];

    public void Dispose() => _scope.Dispose();

    [Theory]
    [MemberData(nameof(VariantNames))]
    public void Operator_variants_agree_with_ONNX_Runtime(string name)
    {
        var (graph, shape) = Variants[name];
        if (name == "LSTM with lengths")
            graph.Node("Cast", "long", "lengths", ("to", (int)TensorProto.Types.DataType.Int32));
        using var compiled = graph.Compile();
        using var session = new InferenceSession(graph.Proto.ToByteArray());
        var x = randn(shape);
        using var input = OrtValue.CreateTensorValueFromMemory(x.data<float>().ToArray(), shape);
        using var options = new RunOptions();

        using var expected = session.Run(options, ["x"], [input], ["y"]);

        AssertClose(
            tensor(
                expected[0].GetTensorDataAsSpan<float>().ToArray(),
                expected[0].GetTensorTypeAndShape().Shape
            ),
            compiled.Run([x], training: false)[0]
        );
    }

    [Fact]
    public void A_graph_can_be_cut_inside_a_pattern_that_would_be_fused()
    {
        var graph = new TestGraph()
            .Random("w", 3, 4)
            .Random("b", 4)
            .Node("MatMul", "x w", "product")
            .Node("Add", "product b", "sum")
            .Node("Relu", "sum", "y");
        var parameters = graph.Parameters("w b");
        using var whole = graph.Compile(parameters, outputs: "product sum y");
        using var tail = graph.Compile(parameters, inputs: "sum");

        var outputs = whole.Run([randn(8, 3)], training: true);
        outputs[0].retain_grad();
        outputs[2].sum().backward();

        AssertClose(outputs[1].gt(0).to(ScalarType.Float32), outputs[0].grad!);
        AssertClose(outputs[2], tail.Run([outputs[1]], training: false)[0]);
        Assert.True(outputs[1].min().ToDouble() < 0, "The ReLU overwrote the caller's tensor.");
        Assert.Equal(["Relu"], tail.Operations);
    }

    [Fact]
    public void Constants_are_folded_but_parameters_are_read_on_every_run()
    {
        var graph = new TestGraph()
            .Random("w", 3, 3)
            .Random("c", 3, 3)
            .Node("Transpose", "w", "wt")
            .Node("Exp", "c", "e")
            .Node("Add", "wt e", "both")
            .Node("MatMul", "x both", "y");
        var parameters = graph.Parameters("w");
        using var compiled = graph.Compile(parameters);
        var before = compiled.Run([eye(3)], training: true)[0];

        parameters["w"].requires_grad_(false).add_(1);
        var after = compiled.Run([eye(3)], training: true)[0];

        Assert.Equal(["Transpose", "Add", "MatMul"], compiled.Operations);
        AssertClose(before + 1, after);
        Assert.Equal((true, false), (before.requires_grad, after.requires_grad));
    }

    [Fact]
    public void Dropout_follows_the_pass_and_the_global_generator()
    {
        using var compiled = new TestGraph()
            .Number("ratio", 0.25f)
            .Node("Dropout", "x ratio", "y")
            .Compile();
        using var idle = new TestGraph()
            .Number("ratio", 0)
            .Node("Dropout", "x ratio", "y")
            .Compile();
        var x = ones(20_000);

        manual_seed(2);
        var first = compiled.Run([x], training: true)[0];
        manual_seed(2);
        compiled.MeasureActivationBytes([x]);

        AssertClose(first, compiled.Run([x], training: true)[0]);
        Assert.False(first.equal(compiled.Run([x], training: true)[0]).all().ToBoolean());
        Assert.InRange(first.eq(0).sum().ToDouble(), 4_750, 5_250);
        Assert.Equal(1 / 0.75, first.max().ToDouble(), 1e-5);
        AssertClose(x, compiled.Run([x], training: false)[0]);
        Assert.Equal((true, false), (compiled.HasDropout, idle.HasDropout));
    }

    [Fact]
    public void Batch_normalization_differentiates_statistics_that_the_graph_computes()
    {
        var graph = new TestGraph()
            .Random("scale", 3)
            .Random("bias", 3)
            .Random("source", 3)
            .Node("Exp", "source", "statistic")
            .Node("BatchNormalization", "x scale bias statistic statistic", "y");
        var parameters = graph.Parameters("scale bias source");
        using var compiled = graph.Compile(parameters);
        var (x, source) = (randn(4, 3), parameters["source"].detach().clone().requires_grad_());

        compiled.Run([x], training: true)[0].sum().backward();
        ((x - source.exp()) / (source.exp() + 1e-5).sqrt() * parameters["scale"]).sum().backward();

        AssertClose(source.grad!, parameters["source"].grad!);
    }

    [Theory]
    [InlineData("scale bias mean variance", true, true, true)]
    [InlineData("scale bias mean variance", true, false, false)]
    [InlineData("scale bias mean variance", false, true, false)]
    [InlineData("scale bias", true, true, false)]
    public void Batch_normalization_trains_only_with_a_trainable_scale_and_its_statistics(
        string names,
        bool isTrainable,
        bool training,
        bool usesBatch
    )
    {
        var graph = new TestGraph()
            .Random("scale", 3)
            .Random("bias", 3)
            .Random("mean", 3)
            .Random("variance", 3)
            .Node("BatchNormalization", "x scale bias mean variance", "y", ("momentum", 0.75f));
        var copies = graph
            .Parameters("scale bias mean variance")
            .ToDictionary(pair => pair.Key, pair => pair.Value.detach());
        var parameters = graph.Parameters(names);
        parameters["scale"].requires_grad = isTrainable;
        using var compiled = graph.Compile(parameters);
        var x = randn(4, 3, 5);

        compiled.MeasureActivationBytes([x]);
        var y = compiled.Run([x], training)[0];

        AssertClose(
            F.batch_norm(
                x,
                copies["mean"],
                copies["variance"],
                copies["scale"],
                copies["bias"],
                usesBatch,
                momentum: 0.25
            ),
            y
        );
        Assert.All(parameters, pair => AssertClose(copies[pair.Key], pair.Value));
    }

    [Theory]
    [InlineData("MatMul", "x w", "cannot be multiplied")]
    [InlineData("MatMul", "x cube", "batch2")]
    [InlineData("Gather", "x far", "The index 7 is out of range for a dimension of size 2.")]
    [InlineData("Reshape", "x far", "is invalid for input")]
    [InlineData("Conv", "x cube", "A kernel has 1 to 3 dimensions")]
    [InlineData("Add", "x", "Input 1 is missing.")]
    [InlineData("LSTM", "x cube cube", "must have 3 dimensions")]
    public void A_failure_names_the_node_and_leaks_nothing(
        string operation,
        string inputs,
        string reason
    )
    {
        using var compiled = new TestGraph("given")
            .Random("w", 4, 4)
            .Random("cube", 2, 4, 4)
            .Integers("far", 1, 7)
            .Node("Neg", "given", "x")
            .Node(operation, inputs, "y")
            .Compile(inputs: "given");
        var x = randn(2, 3);
        var alive = Tensor.TotalCount;

        var error = Assert.Throws<InvalidInputException>(() => compiled.Run([x], training: true));

        Assert.Contains(
            $"the operator {operation} (node 'y')",
            error.Message,
            StringComparison.Ordinal
        );
        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
        Assert.InRange(Tensor.TotalCount, 0, alive);
    }

    [Theory]
    [InlineData("CUDA out of memory. Tried to allocate 2.00 GiB")]
    [InlineData("cuDNN error: CUDNN_STATUS_EXECUTION_FAILED")]
    [InlineData("Found no NVIDIA driver on your system.")]
    [InlineData("cuDNN Frontend error: DEVICE_ALLOCATION_FAILED")]
    public void Errors_of_the_device_pass_unchanged(string message)
    {
#pragma warning disable CA2201 // It stands in for the native error that TorchSharp throws.
        var error = new SEHException(message);
#pragma warning restore CA2201
        var node = new GraphNode(new NodeProto(), "Relu", [], [], _ => throw error);
        var call = new NodeCall(node, [], new RunMode(OnnxModel.Of(new TestGraph().Proto), CPU));

        Assert.True(AcceleratorErrors.IsAcceleratorError(error));
        Assert.Same(error, Record.Exception(call.Execute));
    }

    [Fact]
    public void A_run_leaves_only_its_results_and_disposal_frees_the_rest()
    {
        var x = randn(2, 3);
        var before = Tensor.TotalCount;
        var compiled = new TestGraph()
            .Random("w", 3, 3)
            .Node("MatMul", "x w", "a")
            .Node("Shape", "a", "shape")
            .Node("Tanh", "a", "b")
            .Node("Reshape", "b shape", "y")
            .Compile();
        compiled.Run([x], training: true)[0].Dispose();
        var warm = Tensor.TotalCount;

        compiled.Run([x], training: true)[0].Dispose();
        Assert.InRange(Tensor.TotalCount, 0, warm);
        compiled.Dispose();
        Assert.InRange(Tensor.TotalCount, 0, before);
    }

    [Fact]
    public void The_activation_estimate_counts_what_the_trainable_layers_save()
    {
        var graph = new TestGraph()
            .Random("first", 8, 16)
            .Random("second", 16, 4)
            .Node("MatMul", "x first", "a")
            .Node("Tanh", "a", "b")
            .Node("MatMul", "b second", "c")
            .Node("Sigmoid", "c", "y");
        var parameters = graph.Parameters("first second");
        using var compiled = graph.Compile(parameters);

        Assert.Equal(
            10 * (16 + 4) * sizeof(float),
            compiled.MeasureActivationBytes([randn(10, 8)])
        );
        parameters["second"].requires_grad = false;
        Assert.Equal(
            10 * (16 + 4) * sizeof(float),
            compiled.MeasureActivationBytes([randn(10, 8)])
        );
        parameters["first"].requires_grad = false;
        Assert.Equal(0, compiled.MeasureActivationBytes([randn(10, 8)]));
    }

    [Fact]
    public void Gradients_flow_through_loops_and_branches()
    {
        var step = new TestGraph("", "stepped")
            .Node("MatMul", "state w", "product")
            .Node("Tanh", "product", "stepped");
        var keep = new TestGraph("", "kept").Node("Identity", "state", "kept");
        var body = new TestGraph("i running state", "running next")
            .Integers("two", 2)
            .Node("Less", "i two", "early")
            .Node("If", "early", "next", ("then_branch", step), ("else_branch", keep));
        var graph = new TestGraph()
            .Random("w", 3, 3)
            .Integers("count", 4)
            .Node("Loop", "count _ x", "y", ("body", body));
        var (parameters, w, x) = (graph.Parameters("w"), graph.Parameters("w")["w"], randn(2, 3));
        using var compiled = graph.Compile(parameters);

        compiled.Run([x], training: true)[0].sum().backward();
        x.mm(w).tanh().mm(w).tanh().sum().backward();

        AssertClose(w.grad!, parameters["w"].grad!);
    }

    [Fact]
    public void The_fused_recurrent_kernel_is_reachable()
    {
        var results = RecurrentKernels.TryRun(
            "aten::lstm",
            randn(5, 2, 3),
            [zeros(1, 2, 4), zeros(1, 2, 4)],
            [randn(16, 3), randn(16, 4), randn(16), randn(16)]
        );

        Assert.Equal([5, 2, 4], results![0].shape);
    }

    private static TestGraph Recurrent(
        string operation,
        int gates,
        string inputs,
        params (string, object)[] attributes
    ) =>
        new TestGraph()
            .Random("w", 2, gates * 4, 3)
            .Random("r", 2, gates * 4, 4)
            .Random("b", 2, gates * 8)
            .Node(
                operation,
                inputs,
                "y",
                [("hidden_size", 4), ("direction", "bidirectional"), .. attributes]
            );

    private static void AssertClose(Tensor expected, Tensor actual) =>
        Assert.InRange(ExportedCase.Error(actual, expected.detach()), 0, 1e-5);
}
