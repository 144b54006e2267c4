namespace OrleansMl.Contracts.Operations;

/// <summary>One page of a list of resources, newest first.</summary>
public sealed record CatalogPage
{
    /// <summary>The items on this page.</summary>
    public required IReadOnlyList<CatalogItem> Items { get; init; }

    /// <summary>The number of items in the list that precede this page.</summary>
    public int Offset { get; init; }

    /// <summary>The maximum number of items per page.</summary>
    public int Limit { get; init; }

    /// <summary>The next page's offset; null on the last page.</summary>
    public int? Next { get; init; }
}
