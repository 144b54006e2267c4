namespace OrleansMl.Core.Training.Metrics;

/// <summary>Divides a limit on metric points among series.</summary>
public static class SeriesShares
{
    /// <summary>Keeps small series whole and splits the remainder evenly, so that thousands of step points do not crowd out a single test point.</summary>
    public static long[] Of(IReadOnlyList<long> counts, long limit)
    {
        var shares = new long[counts.Count];
        var left = limit;
        var open = Enumerable.Range(0, counts.Count).OrderBy(i => counts[i]).ToList();
        for (var k = 0; k < open.Count; k++)
        {
            shares[open[k]] = Math.Min(counts[open[k]], left / (open.Count - k));
            left -= shares[open[k]];
        }
        return shares;
    }
}
