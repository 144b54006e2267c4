using System.Globalization;
using System.Text;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using static System.FormattableString;

namespace OrleansMl.Storage.Operations;

/// <inheritdoc/>
internal sealed class SqlCatalog(Database database) : ICatalog
{
    private const int MaxSummaryBytes = 16 * 1024;

    // An import's lineage lists each of its files, by default up to 10,000.
    private const int MaxDerivationBytes = 32 * 1024 * 1024;
    private const int MaxLimit = 1000;

    public Task UpsertAsync(CatalogEntry entry, CancellationToken cancellationToken)
    {
        var bytes = Encoding.UTF8.GetByteCount(entry.Summary);
        var limit = entry.Kind == CatalogKinds.Derivation ? MaxDerivationBytes : MaxSummaryBytes;
        if (bytes > limit)
            throw new InvalidInputException(
                Invariant(
                    $"Cannot store the summary of {entry.Kind} '{entry.Key}': it has {bytes} bytes, which exceeds the limit of {limit}. Shorten the summary."
                )
            );
        return database.RunGroupedAsync(
            "write the catalog",
            "INSERT INTO oml_catalogue (kind, key, status, created_ticks, summary) VALUES (@kind, @key, @status, @created, @summary) ON CONFLICT (kind, key) DO UPDATE SET status = excluded.status, created_ticks = excluded.created_ticks, summary = excluded.summary",
            cancellationToken,
            ("kind", entry.Kind),
            ("key", entry.Key),
            ("status", entry.Status),
            ("created", entry.CreatedAt.UtcTicks),
            ("summary", entry.Summary)
        );
    }

    public Task RemoveAsync(string kind, string key, CancellationToken cancellationToken) =>
        database.RunGroupedAsync(
            "write the catalog",
            "DELETE FROM oml_catalogue WHERE kind = @kind AND key = @key",
            cancellationToken,
            ("kind", kind),
            ("key", key)
        );

    public async Task<IReadOnlyList<CatalogEntry>> ListAsync(
        CatalogQuery query,
        CancellationToken cancellationToken
    )
    {
        if (query.Limit is < 1 or > MaxLimit)
            throw new InvalidInputException(
                Invariant($"The page size must be 1 to {MaxLimit} rows, got {query.Limit}.")
            );
        if (query.Offset < 0)
            throw new InvalidInputException(
                Invariant($"The page offset must be 0 or greater, got {query.Offset}.")
            );

        var sql = new StringBuilder(
            "SELECT kind, key, status, created_ticks, summary FROM oml_catalogue WHERE kind = @kind"
        );
        var parameters = new List<(string, object?)> { ("kind", query.Kind) };
        if (query.Statuses.Count > 0)
        {
            sql.Append(" AND ").Append(database.InJsonArray("status", "@statuses"));
            parameters.Add(("statuses", JsonSerializer.Serialize(query.Statuses)));
        }
        DatabaseText.AddPrefix(sql, parameters, "key", query.KeyPrefix);
        AddNames(sql, parameters, query.Names);
        AddWords(sql, parameters, query);
        sql.Append(query.Words.Count > 0 ? " ORDER BY length(key)," : " ORDER BY")
            .Append(" created_ticks DESC, key DESC LIMIT @limit OFFSET @offset");
        parameters.Add(("limit", query.Limit));
        parameters.Add(("offset", query.Offset));

        return await database.QueryAsync(
            "read the catalog",
            sql.ToString(),
            row => new CatalogEntry(
                row.GetString(0),
                row.GetString(1),
                row.GetString(2),
                new DateTimeOffset(row.GetInt64(3), TimeSpan.Zero),
                row.GetString(4)
            ),
            cancellationToken,
            [.. parameters]
        );
    }

    public async Task<IReadOnlyDictionary<string, long>> CountAsync(
        string kind,
        NameFilter? names,
        CancellationToken cancellationToken
    )
    {
        var sql = new StringBuilder(
            "SELECT status, count(*) FROM oml_catalogue WHERE kind = @kind"
        );
        var parameters = new List<(string, object?)> { ("kind", kind) };
        AddNames(sql, parameters, names);

        var rows = await database.QueryAsync(
            "count catalog entries",
            $"{sql} GROUP BY status",
            row => (Status: row.GetString(0), Count: row.GetInt64(1)),
            cancellationToken,
            [.. parameters]
        );
        return rows.ToDictionary(row => row.Status, row => row.Count);
    }

    private static void AddWords(
        StringBuilder sql,
        List<(string, object?)> parameters,
        CatalogQuery query
    )
    {
        var text = query.SearchesSummary ? "key || ' ' || summary" : "key";
        foreach (var (index, word) in query.Words.Index())
        {
            sql.Append(
                CultureInfo.InvariantCulture,
                $" AND lower({text}) LIKE @word{index} ESCAPE '!'"
            );
            var literal = word.ToLowerInvariant()
                .Replace("!", "!!")
                .Replace("%", "!%")
                .Replace("_", "!_");
            parameters.Add((Invariant($"word{index}"), $"%{literal}%"));
        }
    }

    private void AddNames(StringBuilder sql, List<(string, object?)> parameters, NameFilter? names)
    {
        if (names is null)
            return;

        var prefix = database.SubstringThrough("key", '.');
        sql.Append(" AND (")
            .Append(database.InJsonArray(prefix, "@own"))
            .Append(" OR ")
            .Append(database.InJsonArray(database.SubstringThrough("key || '@'", '@'), "@shared"));
        var own = names.Projects.Intersect(names.Prefixed);
        parameters.Add(("own", DatabaseText.Json(own.Select(project => $"{project}."))));
        parameters.Add(("shared", DatabaseText.Json(names.Shared.Select(name => $"{name}@"))));

        if (names.Projects.Contains(ProjectSnapshot.DefaultName))
        {
            sql.Append(" OR NOT ").Append(database.InJsonArray(prefix, "@prefixed"));
            var prefixed = names.Prefixed.Select(project => $"{project}.");
            parameters.Add(("prefixed", DatabaseText.Json(prefixed)));
        }
        sql.Append(')');
    }
}
