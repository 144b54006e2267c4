namespace OrleansMl.Core.Operations;

/// <summary>A catalog row, with enough data to list a resource without activating its grain.</summary>
/// <param name="Kind">One of <see cref="CatalogKinds"/>.</param>
/// <param name="Key">The grain key.</param>
/// <param name="Status">A phase or state to filter and count by; empty when there is none.</param>
/// <param name="Summary">A small JSON object for lists, at most 16 KiB.</param>
public sealed record CatalogEntry(
    string Kind,
    string Key,
    string Status,
    DateTimeOffset CreatedAt,
    string Summary
);
