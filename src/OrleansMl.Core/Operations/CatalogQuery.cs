using OrleansMl.Core.Security;

namespace OrleansMl.Core.Operations;

/// <summary>A query for one catalog page, newest first.</summary>
/// <param name="Statuses">The statuses to include; empty means all.</param>
/// <param name="KeyPrefix">The required key prefix; null means all.</param>
/// <param name="Limit">The maximum number of rows, 1 to 1,000.</param>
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
