using static OrleansMl.Core.Graphs.GraphWriter;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Core.Graphs.Gradients.Rules;

/// <summary>Gradients of the operators that combine the elements along some axes.</summary>
internal static class ReductionRules
{
    public static Dictionary<string, Func<ForwardNode, Symbol?[]>> All =>
        new()
        {
            ["CumSum"] = op =>
                [
                    op.Gradient.Apply(
                        "CumSum",
                        op[1],
                        Integer("exclusive", op.Node.Integer("exclusive")),
                        Integer("reverse", op.Flag("reverse") ? 0 : 1)
                    ),
                ],
            ["GlobalAveragePool"] = Mean,
            ["GlobalMaxPool"] = Extreme,
            ["LogSoftmax"] = op => [op.Gradient - (op.Output.Exp() * op.Gradient.Sum(op.Axis(-1)))],
            ["ReduceL1"] = op => [KeepAxes(op, op.Gradient) * op[0].Apply("Sign")],
            ["ReduceL2"] = op => [KeepAxes(op, op.Gradient / op.Output.OneIfZero()) * op[0]],
            ["ReduceLogSum"] = op => Spread(op, op.Gradient / op.Output.Exp()),
            ["ReduceLogSumExp"] = op =>
                [KeepAxes(op, op.Gradient) * (op[0] - KeepAxes(op, op.Output)).Exp()],
            ["ReduceMax"] = Extreme,
            ["ReduceMean"] = Mean,
            ["ReduceMin"] = Extreme,
            ["ReduceProd"] = Product,
            ["ReduceSum"] = op => Spread(op, op.Gradient),
            ["ReduceSumSquare"] = op => [KeepAxes(op, op.Gradient * 2) * op[0]],
            ["Softmax"] = Softmax,
        };

    /// <summary>Makes a tensor of the output's shape broadcast against the input.</summary>
    private static Symbol KeepAxes(ForwardNode op, Symbol reduced) =>
        op.SampleOutputShape.Length is var rank && (rank == 0 || rank == op.Rank())
            ? reduced
            : reduced.Apply("Unsqueeze", op[1]);

    private static Symbol[] Spread(ForwardNode op, Symbol reduced) =>
        [KeepAxes(op, reduced).Apply("Expand", op.Shape())];

    private static Symbol SumAlongAxes(ForwardNode op, Symbol x) =>
        op.Node.OpType == "GlobalMaxPool"
            ? x.Sum(ForwardNode.Axes(2, op.Rank()))
            : x.Apply(
                "ReduceSum",
                op.Optional(1),
                Integer("noop_with_empty_axes", op.Node.Integer("noop_with_empty_axes"))
            );

    private static Symbol[] Mean(ForwardNode op)
    {
        return Spread(op, op.Gradient * (Count(op.Output) / Count(op[0])));

        static Symbol Count(Symbol x) =>
            (x.Apply("Size") with { Type = DataType.Int64 }).Cast(x.Type);
    }

    // Equal elements share the gradient.
    private static Symbol[] Extreme(ForwardNode op)
    {
        var mask = op[0].Mask("Equal", KeepAxes(op, op.Output));
        return [mask * (KeepAxes(op, op.Gradient) / SumAlongAxes(op, mask))];
    }

    private static Symbol[] Product(ForwardNode op)
    {
        var isZero = op[0].Mask("Equal", 0);
        var factors = op[0].OneIfZero();
        var hasNoOtherZero = SumAlongAxes(op, isZero).Mask("Equal", isZero);
        return [KeepAxes(op, op.Gradient * op.ApplyTo(factors)) / factors * hasNoOtherZero];
    }

    private static Symbol[] Softmax(ForwardNode op)
    {
        // Exported attention replaces the NaN of a fully masked row with zeros. Such a row has no gradient in PyTorch either.
        var y = op.Output;
        if (op.Forward.Path.Index.UsesOf(y.Name).Any(use => use.Node.OpType == "IsNaN"))
            y = y.Apply("IsNaN").Choose(y.Constant(0), y);

        return [y * (op.Gradient - (op.Gradient * y).Sum(op.Axis(-1)))];
    }
}
