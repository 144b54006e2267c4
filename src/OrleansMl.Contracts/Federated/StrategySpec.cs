namespace OrleansMl.Contracts.Federated;

/// <summary>The server optimizer, which computes the new weights from the mean update.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.StrategySpec")]
public sealed record StrategySpec
{
    /// <summary>
    /// The name of the strategy: <c>newton</c>, <c>adaptive</c>, <c>fedavg</c>, <c>fedavgm</c>, <c>fedprox</c>, <c>fedadagrad</c>, <c>fedadam</c>, <c>fedyogi</c>,
    /// <c>scaffold</c>, <c>fednova</c>, <c>qfedavg</c>, <c>fedbuff</c> or <c>custom</c>.
    /// </summary>
    [Id(0)]
    public string Type { get; init; } = "fedavg";

    /// <summary>The strategy's parameters, by their YAML keys; omitted parameters have their defaults.</summary>
    [Id(1)]
    public IReadOnlyDictionary<string, double> Parameters { get; init; } =
        new Dictionary<string, double>();

    /// <summary>For the type <c>custom</c>, the name under which the silos' host registered the strategy; otherwise null.</summary>
    [Id(2)]
    public string? Name { get; init; }
}
