namespace OrleansMl.Core.Training.WarmStart;

/// <summary>Where an array's numbers come from, seen as a table: the first dimension's places are its rows.</summary>
/// <param name="Rows">For each row, that of the earlier array; -1: it begins as it was drawn. Null: the same rows.</param>
/// <param name="Columns">For each column, that of the earlier array; -1: zeros, which have no say. Null: the same columns.</param>
public sealed record ParameterTransfer(int[]? Rows = null, int[]? Columns = null)
{
    /// <summary>Copies what there is.</summary>
    /// <param name="from">The earlier array.</param>
    /// <param name="rowsThere">Its rows.</param>
    /// <param name="to">As it was drawn.</param>
    /// <param name="rowsHere">Rows of <paramref name="to"/>.</param>
    public void Apply(ReadOnlySpan<float> from, long rowsThere, Span<float> to, long rowsHere)
    {
        var (widthThere, width) = ((int)(from.Length / rowsThere), (int)(to.Length / rowsHere));
        for (var row = 0; row < rowsHere; row++)
        {
            var there = Rows is null ? row : Rows[row];
            if (there < 0)
                continue;
            var source = from.Slice(there * widthThere, widthThere);
            var target = to.Slice(row * width, width);
            if (Columns is null)
            {
                source.CopyTo(target);
                continue;
            }
            for (var column = 0; column < width; column++)
                target[column] = Columns[column] < 0 ? 0 : source[Columns[column]];
        }
    }
}
