namespace OrleansMl.Core.Search;

/// <summary>A finished search's best hyperparameters for a table.</summary>
/// <param name="Dataset">The dataset's name.</param>
/// <param name="Best">The best trial's values for each search space.</param>
public sealed record PastSearch(
    string Dataset,
    TableTraits Table,
    IReadOnlyDictionary<string, IReadOnlyDictionary<string, string>> Best
)
{
    /// <summary>The distance at which two tables are considered unrelated.</summary>
    private const double MaxDistance = 2;

    /// <summary>The maximum number of searches used for a warm start.</summary>
    private const int MaxSearches = 2;

    /// <summary>Returns the searches on the most similar tables. Excludes the same dataset, whose results would be tried again anyway.</summary>
    public static IReadOnlyList<PastSearch> Nearest(
        IEnumerable<PastSearch> past,
        string dataset,
        TableTraits table
    ) =>
        [
            .. past.Where(search => search.Dataset != dataset)
                .Select(search => (Search: search, Distance: search.Table.DistanceTo(table)))
                .Where(pair => pair.Distance < MaxDistance)
                .OrderBy(pair => pair.Distance)
                .ThenBy(pair => pair.Search.Dataset, StringComparer.Ordinal)
                .DistinctBy(pair => pair.Search.Dataset)
                .Take(MaxSearches)
                .Select(pair => pair.Search),
        ];
}
