using System.Text.Json;
using OrleansMl.Contracts.Operations;

namespace OrleansMl.Core.Operations;

/// <summary>Turns catalog rows into the pages that the HTTP API and the grain API return.</summary>
public static class CatalogPaging
{
    /// <summary>Reads one extra row, to find out whether there is a next page.</summary>
    public static async Task<CatalogPage> ReadPageAsync(
        this ICatalog catalog,
        CatalogQuery query,
        CancellationToken cancellationToken
    )
    {
        var rows = await catalog.ListAsync(
            query with
            {
                Limit = query.Limit + 1,
            },
            cancellationToken
        );
        return new CatalogPage
        {
            Items = [.. rows.Take(query.Limit).Select(ToItem)],
            Offset = query.Offset,
            Limit = query.Limit,
            Next = rows.Count > query.Limit ? query.Offset + query.Limit : null,
        };
    }

    /// <summary>Rows store a phase's name, which the APIs write in camelCase.</summary>
    public static CatalogItem ToItem(CatalogEntry row) =>
        new()
        {
            Key = row.Key,
            Status = JsonNamingPolicy.CamelCase.ConvertName(row.Status),
            CreatedAt = row.CreatedAt,
            Summary = JsonElement.Parse(row.Summary.Length > 0 ? row.Summary : "{}"),
        };
}
