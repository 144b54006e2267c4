using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Monitoring;

/// <summary>Merges counts across silos and windows. Order-independent, except for rounding in sums of values.</summary>
public static class WatchCounts
{
    /// <summary>Adds two counts of the same profile. The result has the later window's number, and no sample.</summary>
    public static WindowCounts Add(WindowCounts a, WindowCounts b)
    {
        ArgumentNullException.ThrowIfNull(a);
        ArgumentNullException.ThrowIfNull(b);
        if (a.Features.Count != b.Features.Count)
            throw new ArgumentException(
                $"Expected statistics for {a.Features.Count} monitored inputs and outputs, got {b.Features.Count}.",
                nameof(b)
            );
        return new WindowCounts
        {
            Window = Math.Max(a.Window, b.Window),
            Calls = a.Calls + b.Calls,
            Rows = a.Rows + b.Rows,
            Outliers = a.Outliers + b.Outliers,
            MeasuredRows = a.MeasuredRows + b.MeasuredRows,
            OutOfDistribution = a.OutOfDistribution + b.OutOfDistribution,
            Features = [.. a.Features.Zip(b.Features, Add)],
            Rejections = Rejections.Add(a.Rejections, b.Rejections),
        };
    }

    /// <summary>Sums counts, or returns null if there are none.</summary>
    public static WindowCounts? Sum(IEnumerable<WindowCounts> counts)
    {
        ArgumentNullException.ThrowIfNull(counts);
        WindowCounts? sum = null;
        foreach (var count in counts)
            sum = sum is null ? count : Add(sum, count);
        return sum;
    }

    /// <summary>Checks whether counts match a profile's shape.</summary>
    public static bool Fit(WindowCounts counts, VersionProfile profile)
    {
        ArgumentNullException.ThrowIfNull(counts);
        ArgumentNullException.ThrowIfNull(profile);
        return counts.Features.Count == profile.Features.Count
            && counts
                .Features.Zip(profile.Features)
                .All(pair => pair.First.Bins.Count == pair.Second.BinCount);
    }

    /// <summary>Returns the mean and spread of a numeric feature's values.</summary>
    internal static SampleSummary Summarize(FeatureCounts counts) =>
        SampleSummary.OfSums(counts.Count, counts.Sum, counts.SquaredSum, counts.SquaredDeviations);

    private static FeatureCounts Add(FeatureCounts a, FeatureCounts b) =>
        new()
        {
            Bins = [.. a.Bins.Zip(b.Bins, (x, y) => x + y)],
            Count = a.Count + b.Count,
            Missing = a.Missing + b.Missing,
            Sum = a.Sum + b.Sum,
            SquaredSum = a.SquaredSum + b.SquaredSum,
            SquaredDeviations = Summarize(a).Merge(Summarize(b)).SquaredDeviations,
            Minimum = Min(a.Minimum, b.Minimum),
            Maximum = -Min(-a.Maximum, -b.Maximum),
        };

    private static double? Min(double? a, double? b) =>
        a is { } x && b is { } y ? Math.Min(x, y) : a ?? b;
}
