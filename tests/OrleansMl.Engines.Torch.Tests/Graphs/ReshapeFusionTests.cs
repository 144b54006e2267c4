using OrleansMl.Core.Graphs;
using static TorchSharp.torch;

namespace OrleansMl.Engines.Torch.Tests.Graphs;

public sealed class ReshapeFusionTests
{
    [Theory]
    [InlineData("x", 0, -1, true, 3, 4)]
    [InlineData("x", 1, -1, false, 4, 3)]
    [InlineData("transposed", 0, -1, false, 4, 3)]
    [InlineData("x", 0, 0, false, 3, 4)]
    public void Only_a_reshape_that_keeps_its_inputs_sizes_loses_its_arithmetic(
        string measured,
        long dimension,
        long constant,
        bool isFused,
        long rows,
        long columns
    )
    {
        using var scope = NewDisposeScope();
        var index = TensorProtos.Integers("index", [dimension]);
        index.Dims.Clear();
        using var compiled = new TestGraph()
            .Add(index)
            .Integers("zero", 0)
            .Integers("one", 1)
            .Integers("constant", constant)
            .Node("Transpose", "x", "transposed")
            .Node("Shape", measured, "shape")
            .Node("Gather", "shape index", "size")
            .Node("Unsqueeze", "size zero", "item")
            .Node("Concat", "item constant one", "sizes", ("axis", 0))
            .Node("Reshape", "x sizes", "y")
            .Compile();

        Assert.Equal([rows, columns, 1], compiled.Run([randn(3, 4)], training: true)[0].shape);
        Assert.Equal(isFused, !compiled.Operations.Contains("Shape"));
    }
}
