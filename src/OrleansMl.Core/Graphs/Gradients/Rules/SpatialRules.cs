using static OrleansMl.Core.Graphs.GraphWriter;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Core.Graphs.Gradients.Rules;

/// <summary>Gradients of convolutions, pooling and resizing.</summary>
internal static class SpatialRules
{
    /// <summary>FP32 holds positions exactly up to 2^24, which leaves a wide margin for images that are larger than the sample.</summary>
    private const long MaxPlaneSize = 1 << 20;

    public static Dictionary<string, Func<ForwardNode, Symbol?[]>> All =>
        new()
        {
            ["AveragePool"] = AveragePool,
            ["Conv"] = Conv,
            ["ConvTranspose"] = ConvTranspose,
            ["MaxPool"] = MaxPool,
            ["Resize"] = Resize,
        };

    private static Symbol[] Conv(ForwardNode op)
    {
        var window = new SlidingWindow(op, op.SampleShape(1)[2..], op[0], op.Gradient);
        return
        [
            window.Spread(op.Gradient, op[1]),
            window.Correlate(op[0], op.Gradient, op.Shape(1)),
            NormalizationRules.SumPerChannel(op.Gradient, op.Rank()),
        ];
    }

    private static Symbol[] ConvTranspose(ForwardNode op)
    {
        var window = new SlidingWindow(op, op.SampleShape(1)[2..], op.Gradient, op[0]);
        return
        [
            window.Convolve(op.Gradient, op[1]),
            window.Correlate(op.Gradient, op[0], op.Shape(1)),
            NormalizationRules.SumPerChannel(op.Gradient, op.Rank()),
        ];
    }

    private static Symbol[] MaxPool(ForwardNode op)
    {
        if (!CanAvoidIndices(op))
            return [MovementRules.ScatterTo(op, op.RequireOutput(1, DataType.Int64))];

        // ONNX Runtime pools many times more slowly if it must return the indices. So each maximum is repeated over its window,
        // and a second pooling finds the first element that equals it.
        var x = op[0];
        var kernel = op.Node.Find("kernel_shape")!.Ints;
        var scales = x.Vector([1, 1, .. kernel]).Cast(DataType.Float);
        var maxima = op.Output.Apply(
            "Resize",
            null,
            scales,
            Text("coordinate_transformation_mode", "asymmetric"),
            Text("nearest_mode", "floor")
        );
        var size = op.Shape().Slice(2);
        var rest = Symbol.Concat(
            0,
            x.Vector(new long[op.Rank() + 2]),
            size.Apply("Mod", kernel.ToArray())
        );

        var fromEnd = (size.Product() - size.Positions()).Cast(x.Type);
        var first = op.ApplyTo(x.Mask("Equal", maxima.Apply("Pad", rest)) * fromEnd);
        var shape = Symbol.Concat(
            0,
            op.Shape().Slice(0, 2).Product().Reshape(1),
            size.Product().Reshape(1)
        );
        return
        [
            op
                .Gradient.Flatten(2)
                .ScatterAdd(shape, (-first).Flatten(2).Cast(DataType.Int32), axis: 1)
                .Reshape(op.Shape()),
        ];
    }

    private static bool CanAvoidIndices(ForwardNode op) =>
        op[0].Type is DataType.Float
        && op.SampleShape()[2..].Aggregate((product, size) => product * size) <= MaxPlaneSize
        && op.Node.Find("kernel_shape")!.Ints.Equals(op.Node.Find("strides")?.Ints)
        && op.Node.Find("pads")?.Ints.Max() is null or 0
        && op.Node.Find("dilations")?.Ints.Max() is null or 1
        && op.Text("auto_pad") is "" or "NOTSET" or "VALID"
        && !op.Flag("ceil_mode");

    private static Symbol[] AveragePool(ForwardNode op)
    {
        var x = op[0];
        long[] kernel = [.. op.Node.Find("kernel_shape")!.Ints];
        var window = new SlidingWindow(op, kernel, x, op.Gradient);
        var box = x.Filled(x.Vector([1, 1, .. kernel]), 1);

        // The mean of ones divided by their sum is each window's weight, however the operator counts the padding.
        var ones = x.Filled(Symbol.Concat(0, x.Vector(1, 1), op.Shape().Slice(2)), 1);
        var weights = op.ApplyTo(ones) / window.Convolve(ones, box).OneIfZero();
        var planes = (op.Gradient * weights).Reshape([-1, 1, .. new long[kernel.Length]]);
        return [window.Spread(planes, box).Reshape(op.Shape())];
    }

    /// <summary>Every mode is linear along each axis, so resizing an identity matrix yields that axis's interpolation weights.</summary>
    private static Symbol[] Resize(ForwardNode op)
    {
        var gradient = op.Gradient;
        var rank = op.Rank();
        var hasScales = op.Has(2) && op.SampleShape(2) is not [0];
        var axes = op.Node.Find("axes")?.Ints.ToArray() ?? ForwardNode.Axes(0, rank);
        foreach (var (i, axis) in axes.Select(axis => (int)(axis + rank) % rank).Index())
        {
            if (axis < 2 && op.SampleShape()[axis] == op.SampleOutputShape[axis])
                continue;

            var size = op.Shape().At(axis);
            var identity = size.Positions()
                .Unsqueeze(1)
                .Compare("Equal", size.Positions())
                .Cast(gradient.Type);
            var weights = identity.Apply(
                "Resize",
                [
                    null,
                    hasScales ? Symbol.Concat(0, op[2].At(i), op[2].Constant(1).Reshape(1)) : null,
                    hasScales ? null : Symbol.Concat(0, op[3].At(i), size),
                    .. op.Node.Attribute.Where(attribute => attribute.Name != "axes"),
                ]
            );
            gradient = gradient
                .SwapAxes(rank, axis, rank - 1)
                .MatMul(weights)
                .SwapAxes(rank, axis, rank - 1);
        }
        return [gradient.Reshape(op.Shape())];
    }
}
