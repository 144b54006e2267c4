namespace OrleansMl.Core.Federated;

/// <summary>The offers that a silo's selector works from. Always replaced as a whole.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.OfferBook")]
public sealed record OfferBook
{
    /// <summary>Grows with each change.</summary>
    [Id(0)]
    public required long Revision { get; init; }

    /// <summary>The open rounds.</summary>
    [Id(1)]
    public IReadOnlyList<OfferShare> Offers { get; init; } = [];
}
