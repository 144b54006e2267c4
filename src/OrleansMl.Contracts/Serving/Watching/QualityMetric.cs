namespace OrleansMl.Contracts.Serving.Watching;

/// <summary>A quality metric with its confidence interval.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.QualityMetric")]
public sealed record QualityMetric
{
    /// <summary>The metric.</summary>
    [Id(0)]
    public required WatchMeasure Measure { get; init; }

    /// <summary>The metric's value.</summary>
    [Id(1)]
    public required double Value { get; init; }

    /// <summary>The lower bound of the 95% confidence interval, or null if the metric has no confidence interval.</summary>
    [Id(2)]
    public double? Low { get; init; }

    /// <summary>The upper bound of the 95% confidence interval.</summary>
    [Id(3)]
    public double? High { get; init; }
}
