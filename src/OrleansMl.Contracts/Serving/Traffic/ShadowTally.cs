using System.ComponentModel;

namespace OrleansMl.Contracts.Serving.Traffic;

/// <summary>Aggregated comparisons of a shadow version's predictions with those returned to callers.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ShadowTally")]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ShadowTally
{
    /// <summary>The version that served the callers.</summary>
    [Id(0)]
    public required int Version { get; init; }

    /// <summary>The shadow version.</summary>
    [Id(1)]
    public required int Shadow { get; init; }

    /// <summary>The number of requests that both versions served.</summary>
    [Id(2)]
    public long Compared { get; init; }

    /// <summary>The number of requests that failed on the shadow version.</summary>
    [Id(3)]
    public long Failed { get; init; }

    /// <summary>The number of requests dropped because the shadow queue was full.</summary>
    [Id(4)]
    public long Dropped { get; init; }

    /// <summary>The number of compared requests whose outputs differ in name, type or shape; their values are not compared.</summary>
    [Id(5)]
    public long Mismatched { get; init; }

    /// <summary>The number of classification rows: those with labels or with at least two scores.</summary>
    [Id(6)]
    public long Rows { get; init; }

    /// <summary>The number of classification rows for which both versions predict the same class.</summary>
    [Id(7)]
    public long AgreeingRows { get; init; }

    /// <summary>The number of numeric values compared.</summary>
    [Id(8)]
    public long Numbers { get; init; }

    /// <summary>The sum of the absolute differences between numeric values.</summary>
    [Id(9)]
    public double Distance { get; init; }

    /// <summary>The largest absolute difference.</summary>
    [Id(10)]
    public double LargestDistance { get; init; }

    /// <summary>The total latency of the compared requests as seen by callers, in seconds.</summary>
    [Id(11)]
    public double Seconds { get; init; }

    /// <summary>The total latency of the same requests on the shadow version, excluding queue time, in seconds.</summary>
    [Id(12)]
    public double ShadowSeconds { get; init; }
}
