using OrleansMl.Core.Security;

namespace OrleansMl.Core.Operations;

/// <summary>A page of the catalogue, newest first.</summary>
/// <param name="Kind">The kind.</param>
/// <param name="Statuses">Only these; empty means all.</param>
/// <param name="KeyPrefix">Only keys that begin so; null means all.</param>
/// <param name="Offset">Rows to pass over.</param>
/// <param name="Limit">Rows at the most, 1 to 1,000.</param>
public sealed record CatalogQuery(
    string Kind,
    IReadOnlyCollection<string> Statuses,
    string? KeyPrefix = null,
    int Offset = 0,
    int Limit = 100
)
{
    /// <summary>Only keys that this filter includes; null means all.</summary>
    public NameFilter? Names { get; init; }

    /// <summary>
    /// Only rows whose key contains all of these ASCII words, ignoring case. With words, the shortest keys come first, so that an exact
    /// match is on the first page.
    /// </summary>
    public IReadOnlyList<string> Words { get; init; } = [];

    /// <summary>Whether each of <see cref="Words"/> may be in the summary's JSON instead of the key.</summary>
    public bool SearchesSummary { get; init; }
}
