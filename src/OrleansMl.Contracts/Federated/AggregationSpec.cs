namespace OrleansMl.Contracts.Federated;

/// <summary>The rule that aggregates the device updates of a round into a single update.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.AggregationSpec")]
public sealed record AggregationSpec
{
    /// <summary>
    /// The name of the aggregation rule: <c>mean</c>, <c>median</c>, <c>trimmed_mean</c>, <c>krum</c>, <c>multi_krum</c>, <c>bulyan</c> or
    /// <c>geometric_median</c>.
    /// </summary>
    [Id(0)]
    public string Rule { get; init; } = "mean";

    /// <summary>The rule's parameters, by their YAML keys.</summary>
    [Id(1)]
    public IReadOnlyDictionary<string, double> Parameters { get; init; } =
        new Dictionary<string, double>();
}
