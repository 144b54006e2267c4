using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Monitoring;

/// <summary>Turns window counts into reports and metrics.</summary>
public static class WatchMeasures
{
    /// <summary>A feature's measures; empty without a reference or rows.</summary>
    /// <param name="profile">How the feature is counted.</param>
    /// <param name="rows">The rows counted, which a vector's counts do not reveal.</param>
    public static IReadOnlyDictionary<WatchMeasure, double> Of(
        FeatureProfile profile,
        FeatureCounts counts,
        long rows = long.MaxValue
    )
    {
        ArgumentNullException.ThrowIfNull(profile);
        ArgumentNullException.ThrowIfNull(counts);
        var measures = new Dictionary<WatchMeasure, double>();
        if (
            profile.Expected.Count > 0
            && counts.Count + counts.Missing > 0
            && !profile.IsFreeText()
        )
        {
            var (live, reference) = Distributions(profile, counts);
            measures[WatchMeasure.Psi] = DistributionDistances.PopulationStability(live, reference);
            measures[WatchMeasure.JensenShannon] = DistributionDistances.JensenShannon(
                live,
                reference
            );
            measures[WatchMeasure.LInfinity] = DistributionDistances.Chebyshev(live, reference);
        }

        if (
            profile.ExpectedMissing is { } expected
            && MissingShare(profile, counts, rows) is { } missing
        )
            measures[WatchMeasure.MissingDifference] = missing - expected;
        return measures;
    }

    /// <summary>Returns the fraction of a feature's rows that have no value; null if there are no rows.</summary>
    public static double? MissingShare(FeatureProfile profile, FeatureCounts counts, long rows)
    {
        ArgumentNullException.ThrowIfNull(profile);
        ArgumentNullException.ThrowIfNull(counts);
        var all = counts.Count + counts.Missing;
        if (all == 0)
            return null;

        // A vector counts each element as a value, but only a whole row as missing.
        return (double)counts.Missing
            / (
                profile.IsCategory
                    ? all
                    : Math.Max(Math.Max(1, counts.Missing), Math.Min(all, rows))
            );
    }

    /// <param name="profile">The profile used for counting.</param>
    /// <param name="outliers">Whether outlier detection was enabled.</param>
    /// <param name="histograms">Whether to include histograms.</param>
    public static WindowReport Report(
        VersionProfile profile,
        WindowCounts counts,
        DateTimeOffset from,
        DateTimeOffset to,
        bool outliers,
        bool histograms
    )
    {
        ArgumentNullException.ThrowIfNull(profile);
        ArgumentNullException.ThrowIfNull(counts);
        return new WindowReport
        {
            From = from,
            To = to,
            Calls = counts.Calls,
            Rows = counts.Rows,
            Outliers = outliers ? counts.Outliers : null,
            OutOfDistribution = counts.MeasuredRows > 0 ? counts.OutOfDistribution : null,
            OutOfDistributionShare = OutOfDistributionShare(counts),
            AnomalyRate = AnomalyRate(profile, counts),
            Rejections = counts.Rejections,
            Features =
            [
                .. profile.Features.Zip(counts.Features, (feature, count) =>
                    Report(feature, count, counts.Rows, histograms)
                ),
            ],
        };
    }

    /// <summary>Returns the fraction of rows that an anomaly model flagged; null for other models, and without rows.</summary>
    public static double? AnomalyRate(VersionProfile profile, WindowCounts counts)
    {
        foreach (var (feature, counted) in profile.Features.Zip(counts.Features))
        {
            if (feature.IsAnomalyFlag && counted.Count > 0)
                return (double)counted.Bins[feature.BinOf("true")] / counted.Count;
        }
        return null;
    }

    /// <summary>Returns the fraction of measured rows that are far from the reference; null if none was measured.</summary>
    internal static double? OutOfDistributionShare(WindowCounts counts) =>
        counts.MeasuredRows > 0 ? (double)counts.OutOfDistribution / counts.MeasuredRows : null;

    private static FeatureReport Report(
        FeatureProfile profile,
        FeatureCounts counts,
        long rows,
        bool histogram
    )
    {
        var isNumber = !profile.IsCategory && counts.Count > 0;
        var mean = counts.Sum / counts.Count;
        return new FeatureReport
        {
            Name = profile.Name,
            Output = profile.IsOutput,
            IsDate = profile.IsDate,
            Count = counts.Count,
            Missing = counts.Missing,
            Mean = isNumber ? mean : null,
            StandardDeviation = isNumber
                ? Math.Sqrt(WatchCounts.Summarize(counts).SquaredDeviations / counts.Count)
                : null,
            Minimum = counts.Minimum,
            Maximum = counts.Maximum,
            Measures = Of(profile, counts, rows),
            Histogram = histogram ? Histogram(profile, counts) : [],
        };
    }

    private static HistogramBin[] Histogram(FeatureProfile profile, FeatureCounts counts)
    {
        var expected = profile.Expected.Sum();
        return
        [
            .. counts.Bins.Select(
                (count, bin) =>
                    new HistogramBin
                    {
                        Label = profile.Label(bin),
                        Count = count,
                        Share = counts.Count == 0 ? 0 : (double)count / counts.Count,
                        Expected = expected == 0 ? null : (double)profile.Expected[bin] / expected,
                    }
            ),
        ];
    }

    private static (double[] Live, double[] Reference) Distributions(
        FeatureProfile profile,
        FeatureCounts counts
    )
    {
        if (counts.Count > 0)
            return (
                [.. counts.Bins.Select(count => (double)count)],
                [.. profile.Expected.Select(count => (double)count)]
            );

        // With every value missing, "missing" becomes a bin; otherwise the worst failure would have no measure at all.
        var missing = profile.ExpectedMissing ?? 0;
        var scale = (1 - missing) / Math.Max(1, profile.Expected.Sum());
        return (
            [.. profile.Expected.Select(_ => 0.0), 1],
            [.. profile.Expected.Select(count => count * scale), missing]
        );
    }
}
