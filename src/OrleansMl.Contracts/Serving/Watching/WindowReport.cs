namespace OrleansMl.Contracts.Serving.Watching;

/// <summary>The statistics of a version's requests over a period.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.WindowReport")]
public sealed record WindowReport
{
    /// <summary>The start of the period.</summary>
    [Id(0)]
    public required DateTimeOffset From { get; init; }

    /// <summary>The end of the period.</summary>
    [Id(1)]
    public required DateTimeOffset To { get; init; }

    /// <summary>The number of requests.</summary>
    [Id(2)]
    public required long Calls { get; init; }

    /// <summary>The number of rows in the period's requests.</summary>
    [Id(3)]
    public required long Rows { get; init; }

    /// <summary>The number of outlier rows, or null if outlier detection is disabled.</summary>
    [Id(4)]
    public long? Outliers { get; init; }

    /// <summary>The statistics of each monitored input or output.</summary>
    [Id(5)]
    public required IReadOnlyList<FeatureReport> Features { get; init; }

    /// <summary>
    /// The number of rows flagged as out of distribution, meaning unlike the reference data. Null if no rows were checked.
    /// </summary>
    [Id(6)]
    public long? OutOfDistribution { get; init; }

    /// <summary>The fraction of checked rows that were flagged as out of distribution, 0 to 1.</summary>
    [Id(7)]
    public double? OutOfDistributionShare { get; init; }

    /// <summary>The fraction of rows that an anomaly model flagged, 0 to 1. It needs no ground truth. Null for other models.</summary>
    [Id(8)]
    public double? AnomalyRate { get; init; }

    /// <summary>The rejected requests by reason, which the other counts leave out; null if there are none.</summary>
    [Id(9)]
    public IReadOnlyList<RejectionCount>? Rejections { get; init; }
}
