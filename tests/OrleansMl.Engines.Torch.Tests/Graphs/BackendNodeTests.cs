using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Engines.Torch.Graphs;
using OrleansMl.Engines.Torch.Graphs.Operators;
using OrleansMl.Engines.Torch.Tests.Acceleration;
using TorchSharp;
using static TorchSharp.torch;

namespace OrleansMl.Engines.Torch.Tests.Graphs;

/// <summary>Runs the node tests that the <c>onnx</c> package ships, for all that have only supported operators and types.</summary>
public sealed class BackendNodeTests
{
    /// <summary>The tests that the interpreter deliberately disagrees with, by a part of their name.</summary>
    private static readonly string[] Excluded =
    [
        // The pass decides whether a layer is training, not the file.
        "training_dropout",
        "training_mode",
        // The expected values are random.
        "bernoulli",
        // Here the interpreter follows ONNX Runtime, which serves the model: a zero vector stays zero, and corners align with the rounded size.
        "l2normalization_axis_0",
        "downsample_scales_cubic_align_corners",
        "downsample_scales_linear_align_corners",
    ];

    [Fact]
    public void The_silo_and_the_interpreter_agree_on_the_operators() =>
        Assert.Equal(GraphSupport.Operators.Order(), OperatorTable.Functions.Keys.Order());

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_forward_pass_computes_the_expected_outputs(bool onStrictDevice)
    {
        var package = TestPython.FindPackages("onnx", "onnxscript");
        Assert.SkipWhen(package is null, "Python lacks a current onnx package.");

        var device = onStrictDevice ? StrictAccelerator.Open() : CPU;
        List<string> failures = [];
        var passed = 0;
        foreach (
            var folder in Directory
                .GetDirectories(Path.Combine(package, "backend", "test", "data", "node"))
                .Order()
        )
        {
            var name = Path.GetFileName(folder);
            var model = OnnxModel.Read(() => File.OpenRead(Path.Combine(folder, "model.onnx")));

            // An expanded test repeats another with the operator's function body, which is slow on the stand-in.
            if (
                !IsSupported(model)
                || Excluded.Any(name.Contains)
                || (onStrictDevice && name.Contains("expanded", StringComparison.Ordinal))
            )
                continue;

            if (
                Record.Exception(() =>
                    Check(model, Path.Combine(folder, "test_data_set_0"), device)
                ) is
                { } error
            )
                failures.Add($"{name}: {error.Message.ReplaceLineEndings(" ")}");
            else
                passed++;
        }

        TestContext.Current.TestOutputHelper?.WriteLine($"{passed} node tests passed");
        Assert.True(failures.Count == 0, $"{passed} passed\n" + string.Join('\n', failures));
        Assert.InRange(passed, 700, int.MaxValue);
    }

    // Training widens 16-bit numbers before it compiles a graph.
    internal static bool IsSupported(OnnxModel model) =>
        model.Opset >= TrainableGraph.MinOpset
        && model.Graph.Node.All(node => GraphSupport.FindObstacle(node) is null)
        && model
            .Graph.Input.Concat(model.Graph.Output)
            .Select(value => value.Type())
            .All(type => GraphSupport.IsSupported(type) && !(type.IsFloat() && type.Size() == 2));

    private static void Check(OnnxModel model, string data, Device device)
    {
        using var scope = NewDisposeScope();
        using var compiled = CompiledGraph.Compile(
            model,
            [.. model.Graph.Input.Select(input => input.Name)],
            [.. model.Graph.Output.Select(output => output.Name)],
            new Dictionary<string, Tensor>(),
            device
        );

        // Only the first input is on the device, so each operator must move the others there.
        var outputs = compiled.Run(
            [.. model.Graph.Input.Select((_, i) => Load($"input_{i}").to(i == 0 ? device : CPU))],
            training: false
        );

        foreach (var (i, output) in outputs.Index())
        {
            var (actual, expected) = (output.cpu(), Load($"output_{i}"));
            Assert.Equal(expected.dtype, actual.dtype);
            Assert.Equal(expected.shape, actual.shape);
            Assert.True(
                actual.is_floating_point()
                    ? actual.allclose(expected, rtol: 1e-3, atol: 1e-5, equal_nan: true)
                    : actual.eq(expected).all().item<bool>(),
                $"Output {i} differs."
            );
        }

        Tensor Load(string name) =>
            GraphTensors.Load(
                model,
                TensorProto.Parser.ParseFrom(File.ReadAllBytes(Path.Combine(data, $"{name}.pb")))
            );
    }
}
