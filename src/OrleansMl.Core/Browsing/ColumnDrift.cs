using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Numerics;
using OrleansMl.Core.Validation;

namespace OrleansMl.Core.Browsing;

/// <summary>How a column differs between two groups of rows.</summary>
/// <param name="Distance">The distances between the distributions; null if a group has no values, and for image files.</param>
/// <param name="IsSignificant">Whether the frequency of some bin differs by more than sampling noise.</param>
/// <param name="HasMissingChanged">Whether the fraction of missing values differs by more than 0.01 and by more than sampling noise.</param>
public sealed record ColumnDrift(
    ColumnDistance? Distance,
    bool IsSignificant,
    bool HasMissingChanged
)
{
    private const int QuantileBins = 10;
    private const double MinMissingChange = 0.01;

    /// <summary>Returns whether a distance exceeds its limit, and the difference is significant.</summary>
    public bool Exceeds(DistanceLimits limits)
    {
        ArgumentNullException.ThrowIfNull(limits);
        return IsSignificant
            && Distance is { } distance
            && (
                distance.LInfinity > limits.LInfinity
                || distance.JensenShannonDivergence > limits.JensenShannon
                || distance.Psi > limits.Psi
            );
    }

    /// <summary>Compares two groups over the profile's categories, or else over ten quantile bins of the first group.</summary>
    /// <param name="profile">The profile of both groups.</param>
    /// <param name="before">The first group.</param>
    /// <param name="after">The second group.</param>
    /// <param name="columns">The number of compared columns, for the multiple-testing correction.</param>
    internal static ColumnDrift Of(
        ColumnProfile profile,
        ColumnValues before,
        ColumnValues after,
        int columns
    )
    {
        var earlier = profile.Groups[0];
        var later = profile.Groups[1];
        var hasMissingChanged =
            Math.Abs(later.MissingFraction - earlier.MissingFraction) > MinMissingChange
            && Differ(
                later.Missing,
                later.Missing + later.Count,
                earlier.Missing,
                earlier.Missing + earlier.Count,
                columns
            );
        if (before.Count == 0 || after.Count == 0 || profile.Column.Kind is ColumnKind.ImageFile)
            return new ColumnDrift(null, false, hasMissingChanged);

        var (reference, live) =
            profile.Measure is ProfileMeasure.Category
                ? (CountCategories(profile, 0), CountCategories(profile, 1))
                : (CountRanges(before, before), CountRanges(after, before));
        var distance = new ColumnDistance
        {
            Column = profile.Column.Name,
            LInfinity = DistributionDistances.Chebyshev(live, reference),
            JensenShannonDivergence = DistributionDistances.JensenShannonDivergence(
                live,
                reference
            ),
            Psi = DistributionDistances.PopulationStability(live, reference),
        };
        var isSignificant = live.Zip(reference)
            .Any(bin =>
                Differ(bin.First, after.Count, bin.Second, before.Count, columns * live.Length)
            );
        return new ColumnDrift(distance, isSignificant, hasMissingChanged);
    }

    private static bool Differ(long a, long rowsOfA, long b, long rowsOfB, int tests) =>
        2.0
            * tests
            * Math.Min(
                TwoSampleTests.Of(a, rowsOfA, b, rowsOfB),
                TwoSampleTests.Of(b, rowsOfB, a, rowsOfA)
            )
        < TwoSampleTests.FalseAlarmRate;

    private static long[] CountCategories(ColumnProfile profile, int group)
    {
        long[] counts = [.. profile.Bins.Select(bin => bin.Counts[group])];
        return [.. counts, profile.Groups[group].Count - counts.Sum()];
    }

    // A bin ends with its quantile. A reference that is mostly one value has equal quantiles, and that value gets a bin of its own.
    private static long[] CountRanges(ColumnValues values, ColumnValues reference)
    {
        var limits = Enumerable
            .Range(1, QuantileBins - 1)
            .Select(decile => reference.Quantile((double)decile / QuantileBins))
            .CountBy(quantile => quantile)
            .SelectMany(tie =>
                tie.Value > 1
                    ? [tie.Key, Math.BitIncrement(tie.Key)]
                    : new[] { Math.BitIncrement(tie.Key) }
            );
        long[] ranks = [0, .. limits.Select(limit => (long)values.CountBelow(limit)), values.Count];
        return [.. ranks.Skip(1).Zip(ranks, (rank, previous) => rank - previous)];
    }
}
