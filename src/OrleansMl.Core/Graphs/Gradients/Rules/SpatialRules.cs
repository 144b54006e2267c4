using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Core.Graphs.Gradients.Rules;

/// <summary>Gradients of convolutions, pooling and resizing.</summary>
internal static class SpatialRules
{
    public static Dictionary<string, Func<ForwardNode, Symbol?[]>> All =>
        new()
        {
            ["AveragePool"] = AveragePool,
            ["Conv"] = Conv,
            ["ConvTranspose"] = ConvTranspose,
            ["MaxPool"] = op => [MovementRules.ScatterTo(op, op.RequireOutput(1, DataType.Int64))],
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
        var (gradient, rank) = (op.Gradient, op.Rank());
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
