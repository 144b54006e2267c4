namespace OrleansMl.Core.Graphs.Gradients.Rules;

/// <summary>Gradients of normalization layers. They normalize the input again, so that the forward pass keeps only that tensor.</summary>
internal static class NormalizationRules
{
    public static Dictionary<string, Func<ForwardNode, Symbol?[]>> All =>
        new()
        {
            ["BatchNormalization"] = Batch,
            ["GroupNormalization"] = op => Group(op, op.Node.Integer("num_groups")),
            ["InstanceNormalization"] = op => Group(op, op.SampleShape(1)[0]),
            ["LayerNormalization"] = op => Layer(op, centers: true),
            ["RMSNormalization"] = op => Layer(op, centers: false),
        };

    /// <summary>Sums over all axes but the second. ONNX Runtime is faster in two steps than in one.</summary>
    public static Symbol SumPerChannel(Symbol x, int rank) =>
        x.Sum(ForwardNode.Axes(2, rank)).Sum(0).Reshape(-1);

    /// <summary>Returns the number of input elements per channel, as a scalar of the input's type.</summary>
    public static Symbol CountPerChannel(ForwardNode op) =>
        op.Shape().At([0, .. ForwardNode.Axes(2, op.Rank())]).Product().Cast(op[0].Type);

    /// <summary>Makes a vector broadcast along the second axis.</summary>
    public static Symbol AlongChannels(Symbol vector, int rank) =>
        vector.Unsqueeze(ForwardNode.Axes(1, rank - 1));

    private static Symbol[] Batch(ForwardNode op)
    {
        var x = op[0];
        var gradient = op.Gradient;
        var rank = op.Rank();
        var mean = x with { Name = op.Node.Input[3] };
        var variance = x with { Name = op.Node.Input[4] };
        var zeros = x.Filled(op.Shape(1), 0);
        var ones = x.Filled(op.Shape(1), 1);
        var biasGradient = SumPerChannel(gradient, rank);
        var scaleGradient = SumPerChannel(gradient * Normalize(ones, zeros), rank);

        if (op.Forward.BatchNormalized.Contains(op.Output.Name))
        {
            var count = CountPerChannel(op);
            var weight = count.Mask("Greater", 1) / count;
            gradient -= Normalize(scaleGradient * weight, biasGradient * weight);
        }
        return
        [
            gradient * AlongChannels(op[1] / (variance + Epsilon(op)).Sqrt(), rank),
            scaleGradient,
            biasGradient,
        ];

        Symbol Normalize(Symbol scale, Symbol bias) =>
            x.Apply("BatchNormalization", [scale, bias, mean, variance, .. op.Node.Attribute]);
    }

    private static Symbol[] Group(ForwardNode op, long groups)
    {
        // The scale has one element per group before opset 21, and one per channel since.
        long[] shape = [0, groups, op.SampleShape(1)[0] / groups, -1];
        var gradient = op.Gradient.Reshape(shape);
        var (normalized, input) = Standardize(
            op,
            op[0].Reshape(shape),
            gradient * op[1].Reshape(groups, -1, 1),
            [2, 3],
            centers: true
        );
        return
        [
            input.Reshape(op.Shape()),
            (gradient * normalized).Sum(3).Sum(0).Reshape(-1),
            gradient.Sum(3).Sum(0).Reshape(-1),
        ];
    }

    private static Symbol?[] Layer(ForwardNode op, bool centers)
    {
        var (normalized, input) = Standardize(
            op,
            op[0],
            op.Gradient * op[1],
            ForwardNode.Axes(op.Axis(-1), op.Rank()),
            centers
        );
        return
        [
            input,
            op.Unbroadcast(1, op.Gradient * normalized),
            op.Has(2) ? op.Unbroadcast(2, op.Gradient) : null,
        ];
    }

    /// <summary>Returns a tensor normalized over some axes, and its gradient given that of the normalized tensor.</summary>
    private static (Symbol Normalized, Symbol Gradient) Standardize(
        ForwardNode op,
        Symbol x,
        Symbol gradient,
        long[] axes,
        bool centers
    )
    {
        var centered = Center(x);
        var factor = ((centered * centered).Mean(axes) + Epsilon(op)).Sqrt().Apply("Reciprocal");
        var normalized = centered * factor;
        return (
            normalized,
            (Center(gradient) - (normalized * (gradient * normalized).Mean(axes))) * factor
        );

        Symbol Center(Symbol value) => centers ? value - value.Mean(axes) : value;
    }

    private static double Epsilon(ForwardNode op) => op.Float("epsilon", 1e-5);
}
