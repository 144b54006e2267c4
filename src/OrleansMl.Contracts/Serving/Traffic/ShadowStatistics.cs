using System.Diagnostics.CodeAnalysis;

namespace OrleansMl.Contracts.Serving.Traffic;

/// <summary>Aggregated comparisons of a shadow version's predictions with the predictions returned to callers.</summary>
public sealed record ShadowStatistics
{
    /// <summary>The version that served the callers.</summary>
    public required int Version { get; init; }

    /// <summary>The shadow version.</summary>
    public required int Shadow { get; init; }

    /// <summary>The number of requests that both the live version and the shadow version served.</summary>
    public long Compared { get; init; }

    /// <summary>The number of requests that failed on the shadow version.</summary>
    public long Failed { get; init; }

    /// <summary>The number of requests that were not mirrored because the shadow queue was full.</summary>
    public long Dropped { get; init; }

    /// <summary>
    /// The number of requests for which the live and shadow outputs differ in name, type or shape. The values of mismatched outputs are
    /// not compared.
    /// </summary>
    public long Mismatched { get; init; }

    /// <summary>
    /// The number of rows whose predicted classes were compared. Classes can be compared only if the model outputs a label or at least
    /// two class scores.
    /// </summary>
    public long Rows { get; init; }

    /// <summary>For a classifier, the number of rows for which the live version and the shadow version predict the same class.</summary>
    public long AgreeingRows { get; init; }

    /// <summary>The number of numeric output values compared between the live version and the shadow version.</summary>
    public long Numbers { get; init; }

    /// <summary>The sum of the absolute differences between the numeric outputs of the live version and the shadow version.</summary>
    public double Distance { get; init; }

    /// <summary>The largest absolute difference between the numeric outputs of the live version and the shadow version.</summary>
    public double LargestDistance { get; init; }

    /// <summary>
    /// The latency that callers experienced, in seconds, summed over the requests that both the live and the shadow version served.
    /// </summary>
    public double Seconds { get; init; }

    /// <summary>
    /// The shadow version's latency in seconds, summed over the requests that both the live and the shadow version served. Queue time is
    /// excluded.
    /// </summary>
    public double ShadowSeconds { get; init; }

    /// <summary>Converts from the equivalent type that earlier releases used.</summary>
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

    /// <summary>Converts to the equivalent type that earlier releases used.</summary>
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
