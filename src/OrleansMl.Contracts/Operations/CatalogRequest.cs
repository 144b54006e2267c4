namespace OrleansMl.Contracts.Operations;

/// <summary>Selects a page of resources.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.CatalogRequest")]
public sealed record CatalogRequest
{
    /// <summary>The resources to list.</summary>
    [Id(0)]
    public required CatalogKind Kind { get; init; }

    /// <summary>Lists only the resources whose name or ID begins with this text.</summary>
    [Id(1)]
    public string? Prefix { get; init; }

    /// <summary>Lists only the resources with one of these comma-separated statuses, such as <c>queued,running</c>.</summary>
    [Id(2)]
    public string? Status { get; init; }

    /// <summary>The number of items to skip. Pass <see cref="CatalogPage.Next"/> to get the next page.</summary>
    [Id(3)]
    public int Offset { get; init; }

    /// <summary>The maximum number of items, 1 to 500. Default 100.</summary>
    [Id(4)]
    public int Limit { get; init; } = 100;
}
