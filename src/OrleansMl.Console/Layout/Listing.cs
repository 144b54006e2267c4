using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Core.Operations;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Console.Layout;

/// <summary>One page of the items visible to a viewer, newest first.</summary>
/// <param name="Offset">The number of rows before this page.</param>
/// <param name="Previous">The previous page's offset, or null if there is none or it is unknown.</param>
/// <param name="Next">The next page's offset, or null if there is none.</param>
internal sealed record Listing<T>(IReadOnlyList<T> Items, int Offset, int? Previous, int? Next)
{
    // Keeps a viewer with access to few models from causing a full catalog scan for one page.
    private const int MaxScanned = 10_000;
    private const int Chunk = 500;

    /// <summary>Reads a catalog page, skipping hidden rows and rows of models that the viewer cannot access.</summary>
    public static async Task<Listing<T>> ReadAsync(
        ICatalog catalog,
        CatalogQuery query,
        Caller viewer,
        Func<T, string>? modelOf,
        CancellationToken cancellationToken,
        Func<T, bool>? shows = null
    )
    {
        var size = query.Limit;
        var all = (viewer.Models.All || modelOf is null) && shows is null;
        var items = new List<T>(size);
        var offset = query.Offset;
        while (true)
        {
            // Fetch one extra row to detect a next page.
            var limit = all ? size + 1 : Chunk;
            var rows = await catalog.ListAsync(
                query with
                {
                    Offset = offset,
                    Limit = limit,
                },
                cancellationToken
            );
            foreach (var row in rows)
            {
                if (items.Count == size)
                    return Make(offset);
                offset++;
                var item = JsonSerializer.Deserialize<T>(row.Summary, ContractsJson.Options)!;
                if (
                    all
                    || (
                        shows?.Invoke(item) != false
                        && (
                            viewer.Models.All
                            || modelOf is null
                            || viewer.Models.Permit(modelOf(item))
                        )
                    )
                )
                    items.Add(item);
            }
            if (rows.Count < limit)
                return Make(next: null);
            if (offset - query.Offset >= MaxScanned)
                return Make(offset);
        }

        Listing<T> Make(int? next) =>
            new(
                items,
                query.Offset,
                all && query.Offset > 0 ? Math.Max(0, query.Offset - size) : null,
                next
            );
    }
}
