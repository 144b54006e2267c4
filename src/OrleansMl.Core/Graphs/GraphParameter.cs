namespace OrleansMl.Core.Graphs;

/// <summary>An FP32 initializer that training can change.</summary>
/// <param name="Name">The initializer's name.</param>
/// <param name="Path">Its place in the module hierarchy, such as <c>encoder.layer.0.query.weight</c>. It differs from the name if the exporter generated that.</param>
public sealed record GraphParameter(string Name, string Path, IReadOnlyList<long> Shape)
{
    /// <summary>For a running mean or variance of batch normalization, the name of the layer's scale; null for a weight.</summary>
    public string? StatisticOf { get; init; }

    /// <summary>Whether the model's author froze it (<c>requires_grad=False</c>), or keeps a statistic's layer in evaluation mode.</summary>
    public bool IsFrozen { get; init; }

    /// <summary>Whether it is a statistic of a layer without parameters (<c>affine=False</c>), which has no trained scale to follow.</summary>
    public bool IsStandalone { get; init; }

    /// <summary>Returns whether it is a statistic that changes while some weights are trained.</summary>
    public bool IsUpdatedWith(IReadOnlySet<string> weights) =>
        StatisticOf is { } scale && !IsFrozen && (IsStandalone || weights.Contains(scale));

    /// <summary>Returns the number of elements.</summary>
    public long Elements() => Shape.Aggregate(1L, (product, size) => product * size);
}
