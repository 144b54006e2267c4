using static OrleansMl.Core.Graphs.GraphWriter;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Core.Graphs.Gradients.Rules;

/// <summary>Gradients of the operators that select, copy or rearrange elements.</summary>
internal static class MovementRules
{
    public static Dictionary<string, Func<ForwardNode, Symbol?[]>> All =>
        new()
        {
            ["Compress"] = TracePositions,
            ["Concat"] = Concat,
            ["DepthToSpace"] = DepthToSpace,
            ["Flatten"] = Reshape,
            ["Gather"] = Gather,
            ["GatherElements"] = op => [op.Gradient.ScatterAdd(op.Shape(), op[1], op.Axis(0))],
            ["GatherND"] = TracePositions,
            ["Pad"] = op =>
                op.Text("mode", "constant") == "constant"
                    ? [op.Gradient.Apply("Pad", -op[1], null, op.Optional(3))]
                    : TracePositions(op),
            ["Reshape"] = Reshape,
            ["ReverseSequence"] = op => [op.ApplyTo(op.Gradient)],
            ["ScatterElements"] = op =>
                Scatter(
                    op,
                    op.Gradient.Apply("GatherElements", op[1], Integer("axis", op.Axis(0)))
                ),
            ["ScatterND"] = op => Scatter(op, op.Gradient.Apply("GatherND", op[1])),
            ["Slice"] = Slice,
            ["SpaceToDepth"] = op => [op.Gradient.Apply("DepthToSpace", [.. op.Node.Attribute])],
            ["Split"] = op =>
                [
                    Symbol.Concat(
                        op.Axis(0),
                        [
                            .. op.Gradients.Select(
                                (gradient, i) => gradient ?? op.Forward.ZerosLike(op.Node.Output[i])
                            ),
                        ]
                    ),
                ],
            ["Squeeze"] = Reshape,
            ["Tile"] = TracePositions,
            ["TopK"] = op =>
                [
                    op.Gradient.ScatterAdd(
                        op.Shape(),
                        op.RequireOutput(1, DataType.Int64),
                        op.Axis(-1)
                    ),
                ],
            ["Transpose"] = op =>
                [
                    op.Node.Find("perm") is { } order
                        ? op.Gradient.Transpose([
                            .. ForwardNode
                                .Axes(0, op.Rank())
                                .OrderBy(axis => order.Ints[(int)axis]),
                        ])
                        : op.ApplyTo(op.Gradient),
                ],
            ["Trilu"] = op => [op.ApplyTo(op.Gradient)],
            ["Unsqueeze"] = Reshape,
        };

    /// <summary>Adds each element of the output's gradient at a row-major position of the first input.</summary>
    public static Symbol ScatterTo(ForwardNode op, Symbol positions) =>
        op
            .Gradient.Reshape(-1)
            .ScatterAdd(op.Shape().Product().Reshape(1), positions.Reshape(-1))
            .Reshape(op.Shape());

    /// <summary>Finds the origin of each output element by applying the operator to the input's positions.</summary>
    private static Symbol[] TracePositions(ForwardNode op)
    {
        // The padding value, which only constant mode reads, has another type than the positions.
        var positions = op.Shape().Positions();
        return
        [
            ScatterTo(
                op,
                op.Node.OpType == "Pad"
                    ? positions.Apply("Pad", [op[1], null, op.Optional(3), .. op.Node.Attribute])
                    : op.ApplyTo(positions)
            ),
        ];
    }

    private static Symbol[] Reshape(ForwardNode op) => [op.Gradient.Reshape(op.Shape())];

    private static Symbol[] Concat(ForwardNode op)
    {
        var axis = op.Axis(0);
        var sizes = Symbol.Concat(0, [.. op.Inputs.Select(i => op.Shape(i).At(axis))]);
        return op.Gradient.Outputs("Split", op.Node.Input.Count, sizes, Integer("axis", axis));
    }

    private static Symbol[] DepthToSpace(ForwardNode op)
    {
        var size = op.Node.Integer("blocksize");
        var gradient = op.Gradient.Apply("SpaceToDepth", Integer("blocksize", size));
        return op.Text("mode") == "CRD"
            ?
            [
                gradient
                    .Unsqueeze(1)
                    .Reshape(0, size * size, -1, 0, 0)
                    .SwapAxes(5, 1, 2)
                    .Reshape(op.Shape()),
            ]
            : [gradient];
    }

    private static Symbol[] Gather(ForwardNode op)
    {
        var axis = op.Axis(0);
        var shape = op.Shape();
        var gradient = op.Gradient;
        if (op.Node.PaddingIndex() is { } padding)
            gradient *= (
                1 - op[1].Compare("Equal", op[1].Constant(padding)).Cast(gradient.Type)
            ).Unsqueeze(ForwardNode.Axes(op.Rank(1), op.SampleOutputShape.Length));

        if (op.Rank(1) == 0)
            return [PadToInput(op, gradient.Unsqueeze(axis), op[1].Reshape(1), shape.Vector(axis))];

        var rows = gradient.Reshape(shape.Slice(0, axis), shape.Vector(-1), shape.Slice(axis + 1));
        var indices = op[1].Reshape([-1, .. Enumerable.Repeat(1L, op.Rank() - axis - 1)]);
        return [rows.ScatterAdd(shape, indices.Apply("Expand", rows.Shape()), axis)];
    }

    private static Symbol[] Slice(ForwardNode op) =>
        op.Has(4) && !op.Forward.IsFilledWith(op[4].Name, 1)
            ? TracePositions(op)
            : [PadToInput(op, op.Gradient, op[1], op.Optional(3) ?? op.Shape(1).Positions())];

    /// <summary>Surrounds the gradient of a contiguous block of the input with zeros.</summary>
    private static Symbol PadToInput(ForwardNode op, Symbol block, Symbol starts, Symbol axes)
    {
        var shape = op.Shape();
        var missing = shape - block.Shape();
        var given = shape
            .Vector(new long[op.Rank()])
            .Apply("ScatterElements", axes, starts.Cast(DataType.Int64));
        var before = (given + (given.Mask("Less", 0) * shape))
            .Apply("Max", shape.Constant(0))
            .Apply("Min", missing);
        return block.Apply("Pad", Symbol.Concat(0, before, missing - before));
    }

    private static Symbol?[] Scatter(ForwardNode op, Symbol updates) =>
        [
            op.Text("reduction") == "add"
                ? op.Gradient
                : op.Gradient.Apply(
                    op.Node.OpType,
                    [op[1], op.Forward.ZerosLike(op[2].Name), .. op.Node.Attribute]
                ),
            null,
            updates,
        ];
}
