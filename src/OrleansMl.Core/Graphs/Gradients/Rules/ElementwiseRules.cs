namespace OrleansMl.Core.Graphs.Gradients.Rules;

/// <summary>Gradients of the operators that broadcast their inputs.</summary>
internal static class ElementwiseRules
{
    public static Dictionary<string, Func<ForwardNode, Symbol?[]>> All =>
        new()
        {
            ["Add"] = op => Unbroadcast(op, op.Gradient, op.Gradient),
            ["Clip"] = Clip,
            ["Div"] = op =>
                [
                    op.Unbroadcast(0, op.Gradient / op[1]),
                    -op.Unbroadcast(1, op.Gradient * op.Output) / op[1],
                ],
            ["Expand"] = op => Unbroadcast(op, op.Gradient),
            ["Max"] = Extreme,
            ["Mean"] = op =>
                Unbroadcast(op, op.Inputs.Select(_ => op.Gradient * (1.0 / op.Node.Input.Count))),
            ["Min"] = Extreme,
            ["Mod"] = op =>
                Unbroadcast(op, op.Gradient, op.Gradient * ((op.Output - op[0]) / op[1])),
            ["Mul"] = op => Unbroadcast(op, op.Gradient * op[1], op.Gradient * op[0]),
            ["Pow"] = Pow,
            ["PRelu"] = PRelu,
            ["Sub"] = op => [op.Unbroadcast(0, op.Gradient), -op.Unbroadcast(1, op.Gradient)],
            ["Sum"] = op => Unbroadcast(op, op.Inputs.Select(_ => op.Gradient)),
            ["Where"] = op =>
                Unbroadcast(
                    op,
                    null,
                    op[0].Choose(op.Gradient, op.Gradient.Constant(0)),
                    op[0].Choose(op.Gradient.Constant(0), op.Gradient)
                ),
        };

    private static Symbol?[] Unbroadcast(ForwardNode op, params IEnumerable<Symbol?> gradients) =>
        [
            .. gradients.Select(
                (gradient, i) => gradient is null ? null : op.Unbroadcast(i, gradient)
            ),
        ];

    private static Symbol?[] Clip(ForwardNode op)
    {
        var inside = op.Gradient * op[0].Mask("Equal", op.Output);
        var clipped = op.Gradient - inside;
        var above = op.Has(2) ? clipped * op.Output.Mask("Equal", op[2]) : null;
        var below = above is null ? clipped : clipped - above;
        return Unbroadcast(op, inside, op.Has(1) ? below : null, above);
    }

    // Equal inputs share the gradient.
    private static Symbol?[] Extreme(ForwardNode op)
    {
        var masks = op.Inputs.Select(i => op[i].Mask("Equal", op.Output)).ToList();
        var portion = op.Gradient / masks.Aggregate((sum, mask) => sum + mask);
        return Unbroadcast(op, masks.Select(mask => portion * mask));
    }

    private static Symbol?[] Pow(ForwardNode op)
    {
        var x = op[0];
        var exponent = op[1].Cast(op[0].Type);
        var lowered = op.Forward.IsFilledWith(op[1].Name, 2)
            ? x
            : x.Apply("Pow", exponent.OneIfZero() - 1);
        return Unbroadcast(
            op,
            op.Gradient * exponent * lowered,
            (op.Gradient * op.Output * x.OneIfZero().Apply("Log")).Cast(op[1].Type)
        );
    }

    private static Symbol?[] PRelu(ForwardNode op)
    {
        var positive = op.Gradient * op[0].Mask("Greater", 0);
        var negative = op.Gradient - positive;
        return Unbroadcast(op, positive + (negative * op[1]), negative * op[0]);
    }
}
