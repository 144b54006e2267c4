namespace OrleansMl.Core.Tracking.Search;

/// <summary>Filters, sorts and pages lists that are small enough to hold in memory.</summary>
public static class MemorySearch
{
    /// <summary>Returns the items that match all clauses, in order. Ties keep the order of the input.</summary>
    /// <typeparam name="T">The type of an item.</typeparam>
    /// <param name="items">The items.</param>
    /// <param name="filter">The clauses.</param>
    /// <param name="orderBy">The sort keys.</param>
    /// <param name="valueOf">Returns an item's string, integer or double for a field; null if it has none.</param>
    public static IEnumerable<T> Search<T>(
        this IEnumerable<T> items,
        IReadOnlyList<SearchClause> filter,
        IEnumerable<SortKey> orderBy,
        Func<T, SearchField, object?> valueOf
    ) =>
        orderBy.Aggregate(
            items
                .Where(item => filter.All(clause => clause.Matches(valueOf(item, clause.Field))))
                .OrderBy(_ => 0),
            (sorted, key) =>
                sorted.ThenBy(
                    item => valueOf(item, key.Field),
                    Comparer<object?>.Create(key.Compare)
                )
        );

    /// <summary>Returns the page that begins at an offset.</summary>
    public static SearchPage<T> Page<T>(this IEnumerable<T> items, int offset, int limit)
    {
        var page = items.Skip(offset).Take(limit + 1).ToList();
        return page.Count > limit ? new(page[..limit], offset + limit) : new(page, null);
    }
}
