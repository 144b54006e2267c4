namespace OrleansMl.Contracts.Serving.Watching;

/// <summary>A metric of a model's task, computed from live predictions and their ground truth.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.LiveMetric")]
public sealed record LiveMetric
{
    /// <summary>The name that the metric has in training, such as <c>ndcg_at_10</c> or <c>mase</c>.</summary>
    [Id(0)]
    public required string Name { get; init; }

    /// <summary>The metric's value.</summary>
    [Id(1)]
    public required double Value { get; init; }

    /// <summary>The lower bound of the 95% confidence interval, or null if there is none.</summary>
    [Id(2)]
    public double? Low { get; init; }

    /// <summary>The upper bound of the 95% confidence interval.</summary>
    [Id(3)]
    public double? High { get; init; }
}
