namespace OrleansMl.Contracts.Serving.Traffic;

/// <summary>Aggregated comparisons of a shadow version's predictions with the predictions returned to callers.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ShadowTally")]
public sealed record ShadowStatistics
{
    /// <summary>The version that served the callers.</summary>
    [Id(0)]
    public required int Version { get; init; }

    /// <summary>The shadow version.</summary>
    [Id(1)]
    public required int Shadow { get; init; }

    /// <summary>The number of requests that both the live version and the shadow version served.</summary>
    [Id(2)]
    public long Compared { get; init; }

    /// <summary>The number of requests that failed on the shadow version.</summary>
    [Id(3)]
    public long Failed { get; init; }

    /// <summary>The number of requests that were not mirrored because the shadow queue was full.</summary>
    [Id(4)]
    public long Dropped { get; init; }

    /// <summary>
    /// The number of requests for which the live and shadow outputs differ in name, type or shape. The values of mismatched outputs are
    /// not compared.
    /// </summary>
    [Id(5)]
    public long Mismatched { get; init; }

    /// <summary>
    /// The number of rows whose predicted classes were compared. Classes can be compared only if the model outputs a label or at least
    /// two class scores.
    /// </summary>
    [Id(6)]
    public long Rows { get; init; }

    /// <summary>For a classifier, the number of rows for which the live version and the shadow version predict the same class.</summary>
    [Id(7)]
    public long AgreeingRows { get; init; }

    /// <summary>The number of numeric output values compared between the live version and the shadow version.</summary>
    [Id(8)]
    public long Numbers { get; init; }

    /// <summary>The sum of the absolute differences between the numeric outputs of the live version and the shadow version.</summary>
    [Id(9)]
    public double Distance { get; init; }

    /// <summary>The largest absolute difference between the numeric outputs of the live version and the shadow version.</summary>
    [Id(10)]
    public double LargestDistance { get; init; }

    /// <summary>
    /// The latency that callers experienced, in seconds, summed over the requests that both the live and the shadow version served.
    /// </summary>
    [Id(11)]
    public double Seconds { get; init; }

    /// <summary>
    /// The shadow version's latency in seconds, summed over the requests that both the live and the shadow version served. Queue time is
    /// excluded.
    /// </summary>
    [Id(12)]
    public double ShadowSeconds { get; init; }
}
