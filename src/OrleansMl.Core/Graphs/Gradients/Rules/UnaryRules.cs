using static OrleansMl.Core.Graphs.GraphWriter;

namespace OrleansMl.Core.Graphs.Gradients.Rules;

/// <summary>Gradients of functions of one number, including activations. At a kink, they take the same side as PyTorch.</summary>
internal static class UnaryRules
{
    private const double GeluCubicCoefficient = 0.044715;

    public static Dictionary<string, Func<ForwardNode, Symbol?[]>> All =>
        new()
        {
            ["Abs"] = op => [op.Gradient * op[0].Apply("Sign")],
            ["Acos"] = op => [-op.Gradient / (1 - (op[0] * op[0])).Sqrt()],
            ["Acosh"] = op => [op.Gradient / ((op[0] * op[0]) - 1).Sqrt()],
            ["Asin"] = op => [op.Gradient / (1 - (op[0] * op[0])).Sqrt()],
            ["Asinh"] = op => [op.Gradient / ((op[0] * op[0]) + 1).Sqrt()],
            ["Atan"] = op => [op.Gradient / ((op[0] * op[0]) + 1)],
            ["Atanh"] = op => [op.Gradient / (1 - (op[0] * op[0]))],
            ["Cast"] = op => [op.Gradient.Cast(op[0].Type)],
            ["CastLike"] = op => [op.Gradient.Cast(op[0].Type)],
            ["Celu"] = op => Piecewise(op, 1, (op.Output * (1 / op.Float("alpha", 1))) + 1),
            ["Cos"] = op => [-op.Gradient * op[0].Apply("Sin")],
            ["Cosh"] = op => [op.Gradient * op[0].Apply("Sinh")],
            ["Elu"] = op => Piecewise(op, 1, op.Output + op.Float("alpha", 1)),
            ["Erf"] = op =>
                [op.Gradient * (Math.Log(2 / Math.Sqrt(Math.PI)) - (op[0] * op[0])).Exp()],
            ["Exp"] = op => [op.Gradient * op.Output],
            ["Gelu"] = op =>
                [
                    op.Gradient
                        * (
                            op.Text("approximate") == "tanh"
                                ? TanhGeluSlope(op[0])
                                : GeluSlope(op[0])
                        ),
                ],
            ["HardSigmoid"] = op =>
                [op.Gradient * Slope("HardSigmoid", op.Output, op.Float("alpha", 0.2))],
            ["HardSwish"] = HardSwish,
            ["Identity"] = op => [op.Gradient],
            ["LeakyRelu"] = op => Piecewise(op, 1, op[0].Constant(op.Float("alpha", 0.01))),
            ["Log"] = op => [op.Gradient / op[0]],
            ["Mish"] = Mish,
            ["Neg"] = op => [-op.Gradient],
            ["Reciprocal"] = op => [-op.Gradient * op.Output * op.Output],
            ["Relu"] = op => [op.Gradient * Slope("Relu", op.Output)],
            ["Selu"] = Selu,
            ["Sigmoid"] = op => [op.Gradient * Slope("Sigmoid", op.Output)],
            ["Sin"] = op => [op.Gradient * op[0].Apply("Cos")],
            ["Sinh"] = op => [op.Gradient * op[0].Apply("Cosh")],
            ["Softplus"] = op => [op.Gradient * op[0].Apply("Sigmoid")],
            ["Softsign"] = op =>
                [op.Gradient / (op[0].Apply("Abs") + 1) / (op[0].Apply("Abs") + 1)],
            ["Sqrt"] = op => [op.Gradient / (op.Output * 2)],
            ["Tan"] = op => [op.Gradient * ((op.Output * op.Output) + 1)],
            ["Tanh"] = op => [op.Gradient * Slope("Tanh", op.Output)],
            ["ThresholdedRelu"] = op => [op.Gradient * op[0].Mask("Greater", op.Float("alpha", 1))],
        };

    /// <summary>Returns the derivative of Relu, Sigmoid, Tanh or HardSigmoid from its output.</summary>
    public static Symbol Slope(string activation, Symbol y, double alpha = 0.2) =>
        activation switch
        {
            "Relu" => y.Mask("Greater", 0),
            "Sigmoid" => y * (1 - y),
            "Tanh" => 1 - (y * y),
            _ => (y * (1 - y)).Mask("Greater", 0) * alpha,
        };

    private static Symbol[] Piecewise(ForwardNode op, double positiveSlope, Symbol otherSlope)
    {
        var isPositive = op[0].Mask("Greater", 0);
        return [op.Gradient * ((isPositive * positiveSlope) + ((1 - isPositive) * otherSlope))];
    }

    private static Symbol[] Selu(ForwardNode op)
    {
        var gamma = op.Float("gamma", 1.0507009873554805);
        return Piecewise(op, gamma, op.Output + (gamma * op.Float("alpha", 1.6732632423543772)));
    }

    private static Symbol[] HardSwish(ForwardNode op)
    {
        var gate = op[0].Apply("HardSigmoid", Real("alpha", 1f / 6));
        return [op.Gradient * (gate + ((gate - 0.5) * op[0].Apply("Abs").Mask("Less", 3)))];
    }

    private static Symbol[] Mish(ForwardNode op)
    {
        var gate = op[0].Apply("Softplus").Apply("Tanh");
        return [op.Gradient * (gate + (op[0] * Slope("Tanh", gate) * op[0].Apply("Sigmoid")))];
    }

    private static Symbol GeluSlope(Symbol x)
    {
        var scaled = x * Math.Sqrt(0.5);
        var density = (-Math.Log(Math.Sqrt(2 * Math.PI)) - (scaled * scaled)).Exp();
        return (scaled.Apply("Erf") * 0.5) + 0.5 + (x * density);
    }

    private static Symbol TanhGeluSlope(Symbol x)
    {
        var square = x * x;
        var scaled = x * Math.Sqrt(2 / Math.PI);
        var curve = (scaled * ((square * GeluCubicCoefficient) + 1)).Apply("Tanh");
        return (
                curve
                + 1
                + (Slope("Tanh", curve) * scaled * ((square * (3 * GeluCubicCoefficient)) + 1))
            ) * 0.5;
    }
}
