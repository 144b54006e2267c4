using System.Text.Json;
using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts.Operations;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;

namespace OrleansMl.Gateway.Operations;

/// <summary>Reads catalog pages without activating grains.</summary>
internal static class CatalogPages
{
    /// <summary>Reads the requested page, filtered by the requested phases.</summary>
    public static Task<CatalogPage> ReadAsync<TPhase>(
        ICatalog catalog,
        string kind,
        NameFilter? names,
        HttpContext context
    )
        where TPhase : struct, Enum
    {
        string[] phases =
        [
            .. context
                .Request.Query["status"]
                .OfType<string>()
                .SelectMany(text => text.Split(','))
                .Select(Phase<TPhase>),
        ];
        return ReadAsync(catalog, kind, names, context, phases);
    }

    /// <summary>Reads the requested page.</summary>
    public static async Task<CatalogPage> ReadAsync(
        ICatalog catalog,
        string kind,
        NameFilter? names,
        HttpContext context,
        string[]? statuses = null,
        string? keyPrefix = null
    )
    {
        var (offset, limit) = QueryReading.Page(context.Request);
        return await catalog.ReadPageAsync(
            new CatalogQuery(kind, statuses ?? [], keyPrefix, offset, limit) { Names = names },
            context.RequestAborted
        );
    }

    /// <summary>Returns a page of entries whose summaries contain all the words. Scans the whole list, so use it only for kinds with at most thousands of entries.</summary>
    public static async Task<CatalogPage> SearchAsync(
        ICatalog catalog,
        string kind,
        NameFilter? names,
        string words,
        int offset,
        int limit,
        CancellationToken cancellationToken
    )
    {
        var all = words.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        List<CatalogItem> found = [];
        for (var from = 0; found.Count <= offset + limit; from += QueryReading.MaxPage)
        {
            var rows = await catalog.ListAsync(
                new CatalogQuery(kind, [], Offset: from, Limit: QueryReading.MaxPage)
                {
                    Names = names,
                },
                cancellationToken
            );
            found.AddRange(
                rows.Where(row =>
                        Array.TrueForAll(all, word =>
                            row.Summary.Contains(word, StringComparison.OrdinalIgnoreCase)
                        )
                    )
                    .Select(CatalogPaging.ToItem)
            );
            if (rows.Count < QueryReading.MaxPage)
                break;
        }
        return new CatalogPage
        {
            Items = [.. found.Skip(offset).Take(limit)],
            Offset = offset,
            Limit = limit,
            Next = found.Count > offset + limit ? offset + limit : null,
        };
    }

    /// <summary>Converts a stored phase name to the API's camelCase.</summary>
    public static string Status(string status) => JsonNamingPolicy.CamelCase.ConvertName(status);

    private static string Phase<TPhase>(string text)
        where TPhase : struct, Enum =>
        Enum.TryParse<TPhase>(text, ignoreCase: true, out var phase)
        && Enum.IsDefined(phase)
        && !char.IsAsciiDigit(text[0])
            ? phase.ToString()
            : throw RequestException.Invalid(
                $"status: expected one of {string.Join(", ", Enum.GetNames<TPhase>().Select(Status))}, got '{text}'."
            );
}
