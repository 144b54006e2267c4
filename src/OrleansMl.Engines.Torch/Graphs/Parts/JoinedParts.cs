using TorchSharp;

namespace OrleansMl.Engines.Torch.Graphs.Parts;

/// <summary>One tensor that holds a value of every part of a batch. The parts' leading dimensions are merged, and the rank is kept.</summary>
/// <param name="Value">The joined tensor.</param>
/// <param name="Leading">Each part's leading dimensions, such as its rows and tokens.</param>
internal sealed record JoinedParts(GraphValue Value, long[][] Leading)
{
    /// <summary>The number of leading dimensions.</summary>
    public int Rank => Leading[0].Length;

    /// <summary>Joins tensors that differ only in their first <paramref name="rank"/> dimensions.</summary>
    public static JoinedParts Of(IReadOnlyList<GraphValue> parts, int rank)
    {
        using var scope = torch.NewDisposeScope();
        var rows = torch.cat([.. parts.Select(part => part.Tensor.flatten(0, rank - 1))], 0);
        return new(
            new GraphValue(rows.reshape([.. Enumerable.Repeat(1L, rank - 1), .. rows.Sizes()])),
            [.. parts.Select(part => part.Shape[..rank])]
        );
    }

    /// <summary>Returns the shape of one part's value.</summary>
    public long[] ShapeOf(int part) => [.. Leading[part], .. Value.Shape.AsSpan(Rank)];

    /// <summary>Returns each part's value, which the caller owns.</summary>
    public GraphValue[] Split()
    {
        using var scope = torch.NewDisposeScope();
        return
        [
            .. Value
                .Tensor.SplitInto([.. Leading.Select(GraphTensors.Product)], Rank - 1)
                .Select((rows, part) => new GraphValue(rows.reshape(ShapeOf(part)))),
        ];
    }
}
