using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Core.Operations;

namespace OrleansMl.Core.Deletion;

/// <summary>Reads all rows that match a query.</summary>
public static class CatalogReading
{
    private const int PageSize = 1_000;

    /// <summary>Returns the rows of all pages, newest first.</summary>
    public static async Task<IReadOnlyList<CatalogEntry>> ListAllAsync(
        this ICatalog catalog,
        CatalogQuery query,
        CancellationToken cancellationToken
    )
    {
        List<CatalogEntry> rows = [];
        while (true)
        {
            var page = await catalog.ListAsync(
                query with
                {
                    Offset = rows.Count,
                    Limit = PageSize,
                },
                cancellationToken
            );
            rows.AddRange(page);

            // A row that is added meanwhile moves another one to the next page.
            if (page.Count < PageSize)
                return [.. rows.DistinctBy(row => row.Key)];
        }
    }

    /// <summary>Returns the summaries of all pages, newest first.</summary>
    public static async Task<IReadOnlyList<T>> ReadAllAsync<T>(
        this ICatalog catalog,
        CatalogQuery query,
        CancellationToken cancellationToken
    ) =>
        [
            .. (await catalog.ListAllAsync(query, cancellationToken)).Select(row =>
                JsonSerializer.Deserialize<T>(row.Summary, ContractsJson.Options)!
            ),
        ];

    /// <summary>Checks whether a resource, or the model or dataset of a version, is pinned.</summary>
    public static async Task<bool> IsPinnedAsync(
        this ICatalog catalog,
        ResourceRef resource,
        CancellationToken cancellationToken
    ) =>
        (
            await catalog.ListAllAsync(
                new(CatalogKinds.Pin, [], resource.Whole().Key()),
                cancellationToken
            )
        ).Any(row => row.Key == resource.Key() || row.Key == resource.Whole().Key());
}
