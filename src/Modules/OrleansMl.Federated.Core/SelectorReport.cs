namespace OrleansMl.Federated.Core;

/// <summary>The report that a silo's selector sends when requesting the next <see cref="OfferBook"/>.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.SelectorReport")]
public sealed record SelectorReport
{
    [Id(0)]
    public required string Silo { get; init; }

    /// <summary>The revision of the selector's current book, or 0 if it has none.</summary>
    [Id(1)]
    public long Seen { get; init; }

    /// <summary>The admissions for each open round known to the selector.</summary>
    [Id(2)]
    public IReadOnlyList<RoundAdmissions> Admitted { get; init; } = [];
}
