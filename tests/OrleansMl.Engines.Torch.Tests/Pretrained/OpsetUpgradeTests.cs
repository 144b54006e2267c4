using Microsoft.ML.OnnxRuntime;
using Microsoft.ML.OnnxRuntime.Tensors;
using OrleansMl.Core.Graphs;
using OrleansMl.Engines.Torch.Tests.Graphs;

namespace OrleansMl.Engines.Torch.Tests.Pretrained;

public sealed class OpsetUpgradeTests
{
    [Theory]
    [InlineData(10)]
    [InlineData(13)]
    [InlineData(17)]
    [InlineData(21)]
    public void Onnx_Runtime_gives_the_same_outputs_before_and_after_an_upgrade(int opset)
    {
        var graph = new TestGraph { Opset = 9 }
            .Add(TensorProtos.Floats("scales", [4], [1, 1, 2, 3]))
            .Node("Upsample", "x scales", "near", ("mode", "nearest"))
            .Node("Upsample", "near scales", "large", ("mode", "linear"))
            .Node("Pad", "large", "padded", ("pads", List(0, 0, 1, 0, 0, 0, 0, 2)), ("value", 0.5f))
            .Node("Clip", "padded", "clipped", ("max", 0.8f))
            .Node(
                "Slice",
                "clipped",
                "sliced",
                ("starts", List(1)),
                ("ends", List(-1)),
                ("axes", List(3))
            )
            .Node("Dropout", "sliced", "kept", ("ratio", 0.3f))
            .Node("LogSoftmax", "kept", "scores", ("axis", 2))
            .Node("Split", "scores", "left right", ("axis", 1))
            .Node("ReduceMean", "left", "mean", ("axes", List(2)))
            .Node("ReduceSum", "right", "sum", ("axes", List(3)))
            .Node("Add", "mean sum", "both")
            .Node("Squeeze", "both", "squeezed", ("axes", List(1)))
            .Node("TopK", "squeezed", "top positions", ("k", 5))
            .Node("Unsqueeze", "top", "y", ("axes", List(0)));
        var upgraded = OnnxModel.Of(graph.Proto);

        OpsetUpgrade.Apply(upgraded, opset);

        Assert.Equal(opset, upgraded.Opset);
        Assert.Equal(Run(OnnxModel.Of(graph.Proto)), Run(upgraded), (a, b) =>
            Math.Abs(a - b) < 1e-4
        );
    }

    private static int[] List(params int[] values) => values;

    private static float[] Run(OnnxModel model)
    {
        using var file = new MemoryStream();
        model.Write(file);
        using var session = new InferenceSession(file.ToArray());
        var x = new DenseTensor<float>(
            Enumerable.Range(0, 12).Select(i => MathF.Sin(i)).ToArray(),
            [1, 2, 3, 2]
        );
        using var outputs = session.Run([NamedOnnxValue.CreateFromTensor("x", x)]);
        return [.. outputs[0].AsEnumerable<float>()];
    }
}
