using OrleansMl.Contracts.Federated;
using static OrleansMl.Updates.Measurements.MeasurementLayout;

namespace OrleansMl.Federated.Core.Measurements;

/// <summary>Joins the histograms of a number's nested ranges. The ends of a range also take the values beyond them, so each inner edge has an exact rank.</summary>
internal sealed class JoinedHistogram
{
    private readonly IReadOnlyList<CountedColumn> _ranges;
    private readonly double[] _edges;

    /// <summary>The number of values below each edge.</summary>
    private readonly double[] _ranks;

    /// <param name="ranges">From the widest to the narrowest.</param>
    /// <param name="count">The number of values.</param>
    /// <param name="isResolved">Whether to use all edges of a range, or only its first and last.</param>
    public JoinedHistogram(
        StatisticsColumn declared,
        IReadOnlyList<CountedColumn> ranges,
        double count,
        Func<CountedColumn, bool> isResolved
    )
    {
        _ranges = ranges;
        List<(double Edge, double Rank)> points =
        [
            (declared.Min!.Value, 0),
            (declared.Max!.Value, count),
        ];
        foreach (var (level, range) in ranges.Index())
        {
            var inner = ranges.ElementAtOrDefault(level + 1);
            var bins = range.Bins;
            var hasAllEdges = isResolved(range);

            // With noise, the bins miss the total by this much each.
            var excess = (bins.Sum() - count) / bins.Length;
            double rank = 0;
            for (var bin = 1; bin < bins.Length; bin++)
            {
                rank += bins[bin - 1] - excess;
                var edge = range.EdgeOf(bin);
                var isCovered = inner is not null && edge >= inner.Min && edge <= inner.Max;
                if (!isCovered && (hasAllEdges || bin == 1 || bin == bins.Length - 1))
                    points.Add((edge, rank));
            }
        }

        points.Sort();
        _edges = [.. points.Select(point => point.Edge)];
        _ranks = [.. points.Select(point => point.Rank)];
    }

    private int Last => _edges.Length - 1;

    /// <summary>Returns the bins of a number's <see cref="FederatedColumn.Counts"/>; none if it has no mean.</summary>
    public static List<FederatedBin> OfEqualBins(FederatedColumn column)
    {
        if (column is not { Mean: not null, Column: { Min: { } min, Max: { } max } })
            return [];

        var bins = (double)column.Counts.Count;
        return
        [
            .. column.Counts.Select(
                (count, i) =>
                    new FederatedBin
                    {
                        Min = double.Lerp(min, max, i / bins),
                        Max = double.Lerp(min, max, (i + 1) / bins),
                        Count = count,
                    }
            ),
        ];
    }

    /// <summary>Returns all bins, which only noise can protect.</summary>
    public List<FederatedBin> ToBins() => ToBins([.. Enumerable.Range(0, _edges.Length)]);

    /// <summary>Merges neighboring bins until each may be shown. The column as a whole must be allowed.</summary>
    public List<FederatedBin> Merge(Disclosure disclosure)
    {
        var sharedEnds = FindSharedEnds();
        SortedSet<int> kept = [0, Last];
        Split(0, Last);
        return ToBins([.. kept]);

        bool Allows(int from, int to) =>
            sharedEnds[from] <= to || disclosure.Allows(Count(from, to));

        void Split(int from, int to)
        {
            var inside = Enumerable.Range(from + 1, to - from - 1);

            // The first possible edge would lie at one person's value. The roundest one depends on the values as little as it can.
            var edge = inside
                .Where(each => Allows(from, each) && Allows(each, to))
                .DefaultIfEmpty(-1)
                .MaxBy(int.TrailingZeroCount);
            if (edge >= 0)
            {
                kept.Add(edge);
                Split(from, edge);
                Split(edge, to);
                return;
            }

            // An empty bin shows the lowest or highest value beside it, so enough devices must share that value.
            var first = inside.Prepend(from).Last(each => Count(from, each) == 0);
            var last = inside.Append(to).First(each => Count(each, to) == 0);
            if (first < last && Allows(first, first + 1))
                kept.Add(first);
            if (first < last && Allows(last - 1, last))
                kept.Add(last);
        }
    }

    private double Count(int from, int to) => _ranks[to] - _ranks[from];

    private List<FederatedBin> ToBins(int[] edges) =>
        [.. edges.Zip(edges.Skip(1), (from, to) => new FederatedBin
                {
                    Min = _edges[from],
                    Max = _edges[to],
                    Count = Count(from, to),
                })];

    /// <summary>Returns for each edge the nearest later one such that enough devices reported a value between the two.</summary>
    private int[] FindSharedEnds()
    {
        var ends = new int[_edges.Length];
        Array.Fill(ends, int.MaxValue);
        foreach (var range in _ranges)
        foreach (var (bin, devices) in range.Devices[Histogram..].Index())
        {
            if (devices < Disclosure.MinDevices)
                continue;

            var from = bin == 0 ? 0 : Array.BinarySearch(_edges, range.EdgeOf(bin));
            var to =
                bin == range.Bins.Length - 1
                    ? Last
                    : Array.BinarySearch(_edges, range.EdgeOf(bin + 1));
            from = from < 0 ? ~from - 1 : from;
            ends[from] = Math.Min(ends[from], to < 0 ? ~to : to);
        }

        for (var edge = Last - 1; edge >= 0; edge--)
            ends[edge] = Math.Min(ends[edge], ends[edge + 1]);
        return ends;
    }
}
