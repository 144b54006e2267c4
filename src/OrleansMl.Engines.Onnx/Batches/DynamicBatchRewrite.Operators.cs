using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;

namespace OrleansMl.Engines.Onnx.Batches;

// The operators that compute.
internal sealed partial class DynamicBatchRewrite
{
    private BatchAxis FindOutputAxis(NodeProto node) =>
        (node.Domain is "" or "ai.onnx" or "ai.onnx.ml" ? node.OpType : "") switch
        {
            var type when RowwiseOperators.Unary.Contains(type) => OnlyFirst(node),
            var type when RowwiseOperators.Broadcasting.Contains(type) => Join(
                node,
                (input, axis) => FromRight(node, input, axis),
                broadcasts: true
            ),
            var type when type.StartsWith("Reduce", StringComparison.Ordinal) => FollowReduction(
                node,
                AxesOf(node, RankOf(node.Input[0]))
            ),
            "ArgMax" or "ArgMin" => FollowReduction(
                node,
                [Positive(node.Integer("axis"), RankOf(node.Input[0]))]
            ),
            "Concat" or "GatherElements" or "ScatterElements" => FollowAlongAxis(node),
            "GridSample" or "Attention" => Join(
                node,
                (input, axis) =>
                    axis == 0 && (input < 3 || RankOf(node.Input[input]) == 4) ? 0 : -1,
                broadcasts: false
            ),
            "CastLike" => _batches[node.Input[0]],
            "OneHot" when node.Integer("axis", -1) == -1 => OnlyFirst(node),
            "Transpose" => FollowTranspose(node),
            "MatMul" => Join(node, (input, axis) => InProduct(node, input, axis), broadcasts: true),
            "Gemm" => Join(node, (input, axis) => InGemm(node, input, axis), broadcasts: true),
            "Einsum" => Join(node, (input, axis) => InEinsum(node, input, axis), broadcasts: true),
            "Expand" => FollowExpand(node),
            "Resize" => FollowResize(node),
            _ => throw new InvalidDataException($"{node.Describe()} cannot be rewritten."),
        };

    private int FromRight(NodeProto node, int input, int axis) =>
        axis + RankOf(node.Output[0]) - RankOf(node.Input[input]);

    private int InProduct(NodeProto node, int input, int axis)
    {
        var rank = RankOf(node.Input[input]);
        var other = RankOf(node.Input[1 - input]);
        if (rank == 1 || axis == rank - 1 - input)
            return -1;

        // A vector as the other factor leaves no axis in the product.
        return other > 1 ? FromRight(node, input, axis) : Math.Min(axis, rank - 2);
    }

    private int InGemm(NodeProto node, int input, int axis) =>
        input switch
        {
            0 => axis == node.Integer("transA") ? 0 : -1,
            1 => axis == node.Integer("transB") ? -1 : 1,
            _ => FromRight(node, input, axis),
        };

    private int InEinsum(NodeProto node, int input, int axis)
    {
        var equation = node.Find("equation")?.S.ToStringUtf8() ?? "";
        if (equation.Split("->") is not [var operands, var result])
            throw MixesRows(node);

        var letters = Spell(operands.Split(',')[input], RankOf(node.Input[input]));
        return Spell(result, RankOf(node.Output[0]))
            .IndexOf(letters[axis], StringComparison.Ordinal);

        // The axes of an ellipsis become digits, counted from the right as in broadcasting.
        static string Spell(string term, int rank)
        {
            var count = rank - term.Count(char.IsLetter);
            var digits = string.Concat(Enumerable.Range(0, count).Reverse());
            return term.Replace(" ", "", StringComparison.Ordinal)
                .Replace("...", digits, StringComparison.Ordinal);
        }
    }

    private BatchAxis FollowAlongAxis(NodeProto node)
    {
        var along = Positive(node.Integer("axis"), RankOf(node.Output[0]));
        return Join(node, (_, axis) => axis == along ? -1 : axis, broadcasts: false);
    }

    private BatchAxis FollowTranspose(NodeProto node)
    {
        var batch = OnlyFirst(node);
        var reversed = RankOf(node.Input[0]) - 1 - batch.Axis;
        return batch with { Axis = node.Find("perm")?.Ints.IndexOf(batch.Axis) ?? reversed };
    }

    private BatchAxis FollowReduction(NodeProto node, List<int> axes)
    {
        var batch = OnlyFirst(node);
        if (axes.Count == 0 ? node.Integer("noop_with_empty_axes") == 0 : axes.Contains(batch.Axis))
            throw MixesRows(node);

        var removed = node.Integer("keepdims", 1) == 1 ? 0 : axes.Count(axis => axis < batch.Axis);
        return batch with { Axis = batch.Axis - removed };
    }

    private void FollowRecurrent(NodeProto node)
    {
        // The inputs are X, three weights, the sequence lengths and the initial states; the outputs are Y and the final states.
        var state = node.Integer("layout") == 0 ? 1 : 0;
        var batch = Join(
            node,
            (input, axis) =>
                input switch
                {
                    0 or 5 or 6 when axis == state => state,
                    4 => state,
                    _ => -1,
                },
            broadcasts: false
        );
        foreach (var (i, output) in node.Output.Index().Where(output => output.Item.Length > 0))
            _batches[output] = i == 0 ? batch with { Axis = 2 * state } : batch;
    }
}
