namespace OrleansMl.Contracts.Training;

/// <summary>The 95% confidence interval of a metric.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ConfidenceInterval")]
public sealed record ConfidenceInterval
{
    /// <summary>The lower bound, in the metric's unit.</summary>
    [Id(0)]
    public required double Low { get; init; }

    /// <summary>The upper bound, in the metric's unit.</summary>
    [Id(1)]
    public required double High { get; init; }
}
