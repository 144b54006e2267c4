namespace OrleansMl.Data.Datasets.Tables.Cells;

/// <summary>Recognizes infinity literals such as inf and -Infinity.</summary>
internal static class InfiniteNumber
{
    private const int Longest = 9;

    public static bool Is(ReadOnlySpan<char> cell)
    {
        if (cell.Length > Longest || cell.IsEmpty || cell[0] is not ('i' or 'I' or '+' or '-'))
            return false;
        var word = cell.TrimStart("+-");
        return word.Equals("inf", StringComparison.OrdinalIgnoreCase)
            || word.Equals("infinity", StringComparison.OrdinalIgnoreCase);
    }
}
