namespace OrleansMl.Core.Graphs;

/// <summary>Gives a flat vector the shape of a model's input, in the same way for training and for scoring.</summary>
internal static class RowShapes
{
    /// <summary>Returns the dimensions of one row that hold a number of values, with at most one open dimension filled in; null if there are none.</summary>
    public static List<long>? Fit(IReadOnlyList<long> row, long values)
    {
        var known = row.Where(size => size > 0).Aggregate(1.0, (product, size) => product * size);
        return row.Count(size => size < 0) switch
        {
            0 when known == values => [.. row],
            1 when values % known == 0 =>
            [
                .. row.Select(size => size < 0 ? (long)(values / known) : size),
            ],
            _ => null,
        };
    }

    /// <summary>Returns the dimensions of one row that hold a tensor; null if there are none. Only a flat tensor is reshaped, and only axes of length 1 are added or removed.</summary>
    public static List<long>? Fit(IReadOnlyList<long> row, IReadOnlyList<int> shape)
    {
        List<long> given = [.. shape.Select(length => (long)length)];
        if (row.Count == given.Count)
            return row.Zip(given).All(size => size.First < 0 || size.First == size.Second)
                ? given
                : null;

        var fitted = Fit(row, given.Aggregate(1L, (product, length) => product * length));
        return
            given.Count == 1
            || fitted?.Where(size => size != 1).SequenceEqual(given.Where(size => size != 1))
                is true
            ? fitted
            : null;
    }
}
