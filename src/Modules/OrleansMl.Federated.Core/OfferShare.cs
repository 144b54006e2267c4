namespace OrleansMl.Federated.Core;

/// <summary>An open round and how many devices one silo may accept for it.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.OfferShare")]
public sealed record OfferShare
{
    [Id(0)]
    public required RoundOffer Offer { get; init; }

    /// <summary>The cumulative device quota since the round opened, including devices already admitted. Unused for sampled cohorts.</summary>
    [Id(1)]
    public required int Share { get; init; }
}
