namespace OrleansMl.Core.Training.Metrics.Intervals;

/// <summary>Cuts rows into consecutive periods.</summary>
internal static class TimeBlocks
{
    /// <summary>Few long periods, because neighbouring short ones resemble each other and would understate the variation.</summary>
    public const int MaxBlocks = 8;

    private const int MinBlocks = 4;
    private const int RowsPerBlock = 25;

    /// <summary>Returns how many periods to cut this many rows into.</summary>
    public static int CountFor(long rows) =>
        (int)Math.Clamp(rows / RowsPerBlock, MinBlocks, MaxBlocks);

    /// <summary>Returns the rows of each period, oldest first. Periods have about equal sizes, and rows with the same time stay together.</summary>
    public static List<int[]> Of(IReadOnlyList<double> times)
    {
        int[] rows =
        [
            .. Enumerable.Range(0, times.Count).Where(row => double.IsFinite(times[row])),
        ];
        var sorted = Array.ConvertAll(rows, row => times[row]);
        Array.Sort(sorted, rows);

        var blocks = new List<int[]>();
        var start = 0;
        var count = CountFor(rows.Length);
        for (var end = 1; end <= rows.Length; end++)
        {
            var isFull = (long)(end - start) * (count - blocks.Count) >= rows.Length - start;
            if (end < rows.Length && (!isFull || sorted[end] == sorted[end - 1]))
                continue;
            blocks.Add(rows[start..end]);
            start = end;
        }
        return blocks;
    }
}
