using System.Diagnostics.CodeAnalysis;

namespace OrleansMl.Contracts.Serving.Traffic;

/// <summary>Aggregated comparisons of a shadow version's predictions with those returned to callers.</summary>
public sealed record ShadowStatistics
{
    /// <summary>The version that served the callers.</summary>
    public required int Version { get; init; }

    /// <summary>The shadow version.</summary>
    public required int Shadow { get; init; }

    /// <summary>The number of requests that both versions served.</summary>
    public long Compared { get; init; }

    /// <summary>The number of requests that failed on the shadow version.</summary>
    public long Failed { get; init; }

    /// <summary>The number of requests dropped because the shadow queue was full.</summary>
    public long Dropped { get; init; }

    /// <summary>The number of compared requests whose outputs differ in name, type or shape; their values are not compared.</summary>
    public long Mismatched { get; init; }

    /// <summary>The number of classification rows: those with labels or with at least two scores.</summary>
    public long Rows { get; init; }

    /// <summary>The number of classification rows for which both versions predict the same class.</summary>
    public long AgreeingRows { get; init; }

    /// <summary>The number of numeric values compared.</summary>
    public long Numbers { get; init; }

    /// <summary>The sum of the absolute differences between numeric values.</summary>
    public double Distance { get; init; }

    /// <summary>The largest absolute difference.</summary>
    public double LargestDistance { get; init; }

    /// <summary>The total latency of the compared requests as seen by callers, in seconds.</summary>
    public double Seconds { get; init; }

    /// <summary>The total latency of the same requests on the shadow version, excluding queue time, in seconds.</summary>
    public double ShadowSeconds { get; init; }

    /// <summary>Converts from this type's earlier name.</summary>
    [return: NotNullIfNotNull(nameof(value))]
    public static implicit operator ShadowStatistics?(ShadowTally? value) =>
        value is null
            ? null
            : new()
            {
                Version = value.Version,
                Shadow = value.Shadow,
                Compared = value.Compared,
                Failed = value.Failed,
                Dropped = value.Dropped,
                Mismatched = value.Mismatched,
                Rows = value.Rows,
                AgreeingRows = value.AgreeingRows,
                Numbers = value.Numbers,
                Distance = value.Distance,
                LargestDistance = value.LargestDistance,
                Seconds = value.Seconds,
                ShadowSeconds = value.ShadowSeconds,
            };

    /// <summary>Converts to this type's earlier name.</summary>
    [return: NotNullIfNotNull(nameof(value))]
    public static implicit operator ShadowTally?(ShadowStatistics? value) =>
        value is null
            ? null
            : new()
            {
                Version = value.Version,
                Shadow = value.Shadow,
                Compared = value.Compared,
                Failed = value.Failed,
                Dropped = value.Dropped,
                Mismatched = value.Mismatched,
                Rows = value.Rows,
                AgreeingRows = value.AgreeingRows,
                Numbers = value.Numbers,
                Distance = value.Distance,
                LargestDistance = value.LargestDistance,
                Seconds = value.Seconds,
                ShadowSeconds = value.ShadowSeconds,
            };
}
