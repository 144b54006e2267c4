namespace OrleansMl.Contracts.Federated;

/// <summary>One bin of a number's histogram over the devices' examples.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.FederatedBin")]
public sealed record FederatedBin
{
    /// <summary>The bin's lowest value.</summary>
    [Id(0)]
    public required double Min { get; init; }

    /// <summary>The value at which the next bin begins, or the end of the declared range.</summary>
    [Id(1)]
    public required double Max { get; init; }

    /// <summary>The number of examples. With privacy noise, it can be fractional or negative.</summary>
    [Id(2)]
    public required double Count { get; init; }
}
