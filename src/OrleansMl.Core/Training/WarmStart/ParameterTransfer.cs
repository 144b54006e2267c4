namespace OrleansMl.Core.Training.WarmStart;

/// <summary>Maps a base model's parameter array to a new one. Both are viewed as matrices whose rows are the first dimension.</summary>
/// <param name="Rows">The source of each row, or -1 to keep its random initialization. Null for the identity mapping.</param>
/// <param name="Columns">The source of each column, or -1 for zeros, which have no effect. Null for the identity mapping.</param>
public sealed record ParameterTransfer(int[]? Rows = null, int[]? Columns = null)
{
    /// <summary>Copies the mapped values.</summary>
    /// <param name="from">The base model's array.</param>
    /// <param name="rowsThere">The source's row count.</param>
    /// <param name="to">The randomly initialized destination.</param>
    /// <param name="rowsHere">Rows of <paramref name="to"/>.</param>
    public void Apply(ReadOnlySpan<float> from, long rowsThere, Span<float> to, long rowsHere)
    {
        var widthThere = (int)(from.Length / rowsThere);
        var width = (int)(to.Length / rowsHere);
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
