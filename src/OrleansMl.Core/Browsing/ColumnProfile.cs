using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Browsing;

/// <summary>The distribution of a column in one or more groups of rows, over the same bins.</summary>
/// <param name="Measure">What the bins count.</param>
/// <param name="Bins">A histogram's bins in ascending order, or the most frequent categories.</param>
/// <param name="Groups">One summary per group.</param>
public sealed record ColumnProfile(
    DatasetColumn Column,
    ProfileMeasure Measure,
    IReadOnlyList<ProfileBin> Bins,
    IReadOnlyList<GroupSummary> Groups
)
{
    /// <summary>How the second of two compared groups differs from the first; null if they were not compared.</summary>
    public ColumnDrift? Drift { get; init; }
}
