using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Contracts.Serving.Watching;

/// <summary>The monitoring statistics of a version's live requests.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.WatchedVersion")]
public sealed record WatchedVersion
{
    /// <summary>The version.</summary>
    [Id(0)]
    public required int Version { get; init; }

    /// <summary>The aliases that point at the version.</summary>
    [Id(1)]
    public IReadOnlyList<string> Aliases { get; init; } = [];

    /// <summary>The dataset version that live requests are compared with, or null if no reference dataset is known.</summary>
    [Id(2)]
    public DatasetVersionId? Reference { get; init; }

    /// <summary>
    /// Messages that explain gaps in monitoring, such as a skipped check or an input that cannot be compared with the reference data.
    /// </summary>
    [Id(3)]
    public IReadOnlyList<string> Problems { get; init; } = [];

    /// <summary>
    /// The version's cumulative statistics under the current monitoring policy, including the time window
    /// still in progress.
    /// </summary>
    [Id(4)]
    public required WindowReport Total { get; init; }

    /// <summary>The statistics for each time window, newest first. The newest time window may still be in progress.</summary>
    [Id(5)]
    public required IReadOnlyList<WindowReport> Windows { get; init; }

    /// <summary>The most recent outlier rows, newest first.</summary>
    [Id(6)]
    public IReadOnlyList<OutlierExample> Outliers { get; init; } = [];

    /// <summary>
    /// The most recent rows that were flagged as out of distribution, newest first. Null if out-of-distribution detection is disabled.
    /// </summary>
    [Id(7)]
    public IReadOnlyList<OutlierExample>? OutOfDistribution { get; init; }

    /// <summary>Descriptions of the drift and other changes in the latest rows that raise no alert; null if there are none.</summary>
    [Id(8)]
    public IReadOnlyList<string>? Changes { get; init; }
}
