using OrleansMl.Core.Graphs;
using OrleansMl.Engines.Torch.Graphs.Fusion;

namespace OrleansMl.Engines.Torch.Graphs.Parts;

/// <summary>
/// Decides whether a node can run once on the joined positions of all parts. It must treat positions independently. Products are
/// joined because one large product is faster and yields one weight gradient; other nodes only keep values joined between products.
/// </summary>
internal static class RowJoining
{
    /// <summary>Returns the number of leading dimensions to join; 0 if each part must run alone.</summary>
    /// <param name="node">The node.</param>
    /// <param name="slots">The slots of its inputs; negative for an omitted one.</param>
    /// <param name="values">The values of the run.</param>
    public static int RankFor(GraphNode node, int[] slots, PartValues values)
    {
        if (
            node.Outputs is not [{ Length: > 0 }, ..]
            || node.Outputs.Skip(1).Any(name => name.Length > 0)
        )
            return 0;

        var shared = Array.FindAll(slots, slot => slot >= 0 && values.IsShared(slot));
        var varying = Array.FindAll(slots, slot => slot >= 0 && !values.IsShared(slot));
        var rank = node.Kind switch
        {
            "Gemm" when node.Source.Integer("transA") != 0 => 0,
            "MatMul" or "Gemm" or "FusedLinear" when varying.Length == 1 => RankOfProduct(),
            CrossEntropyFusion.Kind when RankOf(slots[0]) == 3 => RankOfProduct(),
            "Gather" when node.Source.Integer("axis") == 0 && IsMatrix(slots[0]) => RankOf(
                slots[1]
            ),
            _ when IsPositionWise(node) => RankOfJoined(),
            _ => 0,
        };
        return rank > 0 && HaveSamePositions(varying, rank, values) ? rank : 0;

        int RankOf(int slot) => values.ShapeOf(0, slot).Length;

        bool IsMatrix(int slot) => shared.Contains(slot) && RankOf(slot) == 2;

        int RankOfProduct() =>
            varying[0] == slots[0]
            && IsMatrix(slots[1])
            && Array.TrueForAll(shared, slot => slot == slots[1] || RankOf(slot) <= 1)
                ? RankOf(slots[0]) - 1
                : 0;

        int RankOfJoined() =>
            varying.Select(values.FindJoined).FirstOrDefault(found => found is not null)
                is { } joined
            && Array.TrueForAll(shared, slot => RankOf(slot) <= 1)
            && Array.TrueForAll(varying, slot => RankOf(slot) == joined.Rank + 1)
                ? joined.Rank
                : 0;
    }

    private static bool IsPositionWise(GraphNode node) =>
        node.Kind
            is "Add"
                or "Sub"
                or "Mul"
                or "Div"
                or "Dropout"
                or "Relu"
                or "Gelu"
                or "FusedGelu"
                or "FusedSilu"
        || (node.Kind == "LayerNormalization" && node.Source.Integer("axis", -1) == -1)
        || node.NormalizesLastAxis;

    private static bool HaveSamePositions(int[] slots, int rank, PartValues values)
    {
        for (var part = 0; part < values.Count; part++)
        {
            var positions = values.ShapeOf(part, slots[0]);
            foreach (var slot in slots)
            {
                var shape = values.ShapeOf(part, slot);
                var first = values.ShapeOf(0, slot);
                if (
                    shape.Length < rank
                    || shape.Length != first.Length
                    || shape.Contains(0)
                    || !positions.AsSpan().StartsWith(shape.AsSpan(0, rank))
                    || !shape.AsSpan(rank).SequenceEqual(first.AsSpan(rank))
                )
                    return false;
            }
        }
        return true;
    }
}
