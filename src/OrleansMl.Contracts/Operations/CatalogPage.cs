namespace OrleansMl.Contracts.Operations;

/// <summary>One page of a list of resources, newest first.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.CatalogPage")]
public sealed record CatalogPage
{
    /// <summary>The items on this page.</summary>
    [Id(0)]
    public required IReadOnlyList<CatalogItem> Items { get; init; }

    /// <summary>The number of items in the list that precede this page.</summary>
    [Id(1)]
    public int Offset { get; init; }

    /// <summary>The maximum number of items per page.</summary>
    [Id(2)]
    public int Limit { get; init; }

    /// <summary>The next page's offset; null on the last page.</summary>
    [Id(3)]
    public int? Next { get; init; }
}
