namespace OrleansMl.Core.Incidents;

/// <summary>Chooses the rows of a table from which the detector learns: all of them, or long runs that end with the newest row.</summary>
public static class HistorySample
{
    private const int MaxValues = 1 << 19;
    private const int MinRows = 2_048;
    private const int MaxRows = 32_768;
    private const int Runs = 16;

    /// <summary>Returns the runs in ascending order, each from its first row up to its end.</summary>
    public static IReadOnlyList<(long Start, long End)> Choose(long rows, int columns)
    {
        var limit = Math.Clamp(MaxValues / Math.Max(1, columns), MinRows, MaxRows);
        if (rows <= limit)
            return [(0, rows)];

        var length = limit / Runs;
        return
        [
            .. Enumerable
                .Range(0, Runs)
                .Select(run => (rows - length) * run / (Runs - 1))
                .Select(start => (start, start + length)),
        ];
    }
}
