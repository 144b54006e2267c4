namespace OrleansMl.Core.Tracking.Search;

/// <summary>One page of results.</summary>
/// <typeparam name="T">The type of a result.</typeparam>
/// <param name="Items">The results.</param>
/// <param name="NextOffset">Where the next page begins; null on the last page.</param>
public sealed record SearchPage<T>(IReadOnlyList<T> Items, int? NextOffset)
{
    /// <summary>The token of the next page; null on the last page.</summary>
    public string? NextPageToken => NextOffset is { } offset ? PageToken.Create(offset) : null;
}
