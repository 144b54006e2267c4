using System.Runtime.CompilerServices;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Core.Operations;

namespace OrleansMl.Console.Home.Attention;

/// <summary>Reads the newest rows of a kind from the catalog, up to a limit.</summary>
internal static class CatalogScan
{
    private const int MaxRows = 10_000;
    private const int PageSize = 500;

    /// <summary>Returns the rows with one of the statuses, or all if none is given, newest first.</summary>
    public static async IAsyncEnumerable<CatalogEntry> ScanAsync(
        this ICatalog catalog,
        string kind,
        string[] statuses,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        for (var offset = 0; offset < MaxRows; offset += PageSize)
        {
            var query = new CatalogQuery(kind, statuses, KeyPrefix: null, offset, PageSize);
            var rows = await catalog.ListAsync(query, cancellationToken);
            foreach (var row in rows)
                yield return row;
            if (rows.Count < PageSize)
                yield break;
        }
    }

    /// <summary>Returns the summaries whose JSON contains a text. Most rows do not, and are never parsed.</summary>
    public static ValueTask<List<T>> FindAsync<T>(
        this ICatalog catalog,
        string kind,
        string text,
        CancellationToken cancellationToken
    ) =>
        catalog
            .ScanAsync(kind, [], cancellationToken)
            .Where(row => row.Summary.Contains(text, StringComparison.OrdinalIgnoreCase))
            .Select(Parse<T>)
            .ToListAsync(cancellationToken);

    public static T Parse<T>(CatalogEntry row) =>
        JsonSerializer.Deserialize<T>(row.Summary, ContractsJson.Options)!;
}
