using OrleansMl.Core.Graphs.Ir;
using static OrleansMl.Core.Graphs.GraphWriter;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Core.Graphs.Gradients.Rules;

/// <summary>Rewrites composite operators into ones that have gradient rules.</summary>
internal static class Decompositions
{
    private static readonly Dictionary<string, Func<ForwardNode, Symbol>> All = new()
    {
        ["Attention"] = Attention,
        ["LpNormalization"] = op =>
            op[0]
            / op[0]
                .Apply($"ReduceL{op.Node.Integer("p", 2)}", op[0].Vector(op.Axis(-1)))
                .OneIfZero(),
        ["LRN"] = LocalResponse,
        ["RotaryEmbedding"] = RotaryEmbedding,
        ["SequenceAt"] = SequenceAt,
        ["Swish"] = op => op[0] * (op[0] * op.Float("alpha", 1)).Apply("Sigmoid"),
    };

    public static bool Has(NodeProto node) => All.ContainsKey(node.OpType);

    public static void Apply(ForwardNode op) => op.ReplaceWith(All[op.Node.OpType](op));

    private static Symbol Attention(ForwardNode op)
    {
        var heads = HeadsOf(op, 0, "q_num_heads");
        var keyHeads = HeadsOf(op, 1, "kv_num_heads");
        var size = op.SampleShape()[^1] / (op.Rank() == 3 ? heads : 1);
        var scores = (ToHeads(op, 0, heads) * op.Float("scale", 1 / Math.Sqrt(size))).MatMul(
            Repeated(1).SwapAxes(4, 2, 3)
        );

        var shape = scores.Shape();
        if (op.Optional(3) is { } mask)
            scores += mask.Type is DataType.Bool ? Additive(mask) : mask.Cast(scores.Type);
        if (op.Flag("is_causal"))
            scores += Additive(
                shape.At(3).Positions().Compare("LessOrEqual", shape.At(2).Positions().Unsqueeze(1))
            );

        var weights = scores.Apply("Softmax");
        if (op.Has(3))
            weights = weights.Apply("IsNaN").Choose(weights.Constant(0), weights);
        return FromHeads(op, weights.MatMul(Repeated(2)));

        Symbol Additive(Symbol isVisible) =>
            isVisible.Choose(op[0].Constant(0), op[0].Constant(double.NegativeInfinity));

        Symbol Repeated(int input)
        {
            var x = ToHeads(op, input, keyHeads);
            return heads == keyHeads
                ? x
                : x.Unsqueeze(2)
                    .Apply("Expand", x.Vector(heads / keyHeads, 1, 1))
                    .Reshape(x.Vector(0, heads), x.Shape().Slice(2));
        }
    }

    private static Symbol RotaryEmbedding(ForwardNode op)
    {
        var heads = HeadsOf(op, 0, "num_heads");
        var x = ToHeads(op, 0, heads);
        var size = op.SampleShape()[^1] / (op.Rank() == 3 ? heads : 1);
        var rotated = op.Node.Integer("rotary_embedding_dim") is > 0 and var given ? given : size;

        // The two members of a pair are neighbors, or half of the rotated width apart.
        var axis = op.Flag("interleaved") ? 4 : 3;
        long[] shape = axis == 4 ? [0, 0, 0, -1, 2] : [0, 0, 0, 2, -1];
        var pair = x.Slice(0, rotated, axis: 3).Reshape(shape).Split(axis, 2);
        var cos = Angles(1);
        var sin = Angles(2);
        var y = Symbol
            .Concat(axis, (pair[0] * cos) - (pair[1] * sin), (pair[0] * sin) + (pair[1] * cos))
            .Reshape(0, 0, 0, -1);
        return FromHeads(op, rotated < size ? Symbol.Concat(3, y, x.Slice(rotated, axis: 3)) : y);

        Symbol Angles(int input) =>
            (op.Has(3) ? op[input].Apply("Gather", op[3]) : op[input])
                .Slice(0, rotated / 2, axis: -1)
                .Unsqueeze(1, axis);
    }

    private static long HeadsOf(ForwardNode op, int input, string attribute) =>
        op.Rank(input) == 3 ? op.Node.Integer(attribute) : op.SampleShape(input)[1];

    private static Symbol ToHeads(ForwardNode op, int input, long heads) =>
        op.Rank(input) == 3 ? op[input].Reshape(0, 0, heads, -1).SwapAxes(4, 1, 2) : op[input];

    private static Symbol FromHeads(ForwardNode op, Symbol y) =>
        op.Rank() == 3 ? y.SwapAxes(4, 1, 2).Reshape(0, 0, -1) : y;

    private static Symbol LocalResponse(ForwardNode op)
    {
        var x = op[0];
        var size = op.Node.Integer("size");
        var means = (x * x)
            .Reshape(0, 0, -1)
            .Unsqueeze(1)
            .Apply(
                "AveragePool",
                IntegerList("kernel_shape", size, 1),
                IntegerList("pads", (size - 1) / 2, 0, size / 2, 0),
                Integer("count_include_pad", 1)
            )
            .Reshape(op.Shape());
        return x
            / ((means * op.Float("alpha", 1e-4)) + op.Float("bias", 1)).Apply(
                "Pow",
                x.Constant(op.Float("beta", 0.75))
            );
    }

    /// <summary>An element of a split tensor is a slice of it.</summary>
    private static Symbol SequenceAt(ForwardNode op)
    {
        var split = op with { Node = op.Forward.Path.Index.ProducerOf(op.Node.Input[0])! };
        var x = split[0];
        var axis = split.Axis(0);
        var position = op[1].Reshape(1);
        if (!split.Has(1))
            return x.Apply(
                "Gather",
                split.Node.Integer("keepdims", 1) == 1 ? position : position.Reshape(x.Vector()),
                Integer("axis", axis)
            );

        var lengths = split[1].Cast(DataType.Int64);
        if (split.Rank(1) == 0)
            lengths = lengths.Apply("Expand", (split.Shape().At(axis) + lengths - 1) / lengths);

        var end = lengths.Apply("CumSum", lengths.Constant(0)).Apply("Gather", position);
        return x.Apply("Slice", end - lengths.Apply("Gather", position), end, x.Vector(axis));
    }
}
