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

    /// <summary>The reference dataset version; null if none is known.</summary>
    [Id(2)]
    public DatasetVersionId? Reference { get; init; }

    /// <summary>The items that are not monitored or not compared, with the reasons.</summary>
    [Id(3)]
    public IReadOnlyList<string> Problems { get; init; } = [];

    /// <summary>The totals since the version was first monitored under this policy, including the open window.</summary>
    [Id(4)]
    public required WindowReport Total { get; init; }

    /// <summary>Windows, newest first; the first may be open.</summary>
    [Id(5)]
    public required IReadOnlyList<WindowReport> Windows { get; init; }

    /// <summary>The newest outliers, newest first.</summary>
    [Id(6)]
    public IReadOnlyList<OutlierExample> Outliers { get; init; } = [];

    /// <summary>The newest rows that are far from the reference data, newest first; null if the policy does not look for them.</summary>
    [Id(7)]
    public IReadOnlyList<OutlierExample>? OutOfDistribution { get; init; }
}
