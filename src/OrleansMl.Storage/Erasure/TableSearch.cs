using System.Data.Common;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Operations;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Erasure;

/// <summary>Searches every text and binary column. The tables come from the database's schema, so a new one cannot be overlooked.</summary>
internal sealed class TableSearch(Database database, Func<string?, ErasedValues?> valuesOf)
{
    public async Task<IReadOnlyList<DatabaseFinding>> FindAsync(CancellationToken cancellationToken)
    {
        var tables = await database.QueryAsync(
            "list tables",
            database is SqliteDatabase
                ? "SELECT name FROM sqlite_master WHERE type = 'table'"
                : "SELECT CAST(tablename AS text) FROM pg_tables WHERE schemaname = current_schema()",
            row => row.GetString(0),
            cancellationToken
        );

        List<DatabaseFinding> findings = [];
        foreach (
            var table in tables
                .Where(name => name.StartsWith("oml_", StringComparison.Ordinal))
                .Order(StringComparer.Ordinal)
        )
        {
            if (TableRule.Of(table) is { } rule)
                findings.AddRange(await FindAsync(table, rule, cancellationToken));
        }
        return findings;
    }

    private async Task<IEnumerable<DatabaseFinding>> FindAsync(
        string table,
        TableRule rule,
        CancellationToken cancellationToken
    )
    {
        List<Hit> hits = [];
        await database.ScanAsync(
            $"SELECT {rule.Resource}, {rule.Searched} FROM \"{table}\" AS t",
            row => hits.AddRange(Search(row, rule)),
            cancellationToken
        );

        return hits.GroupBy(hit =>
                (Name: rule.NameOf(hit.Resource), hit.IsErasable, hit.IsOtherMatch)
            )
            .Select(group => new DatabaseFinding(
                new(
                    "database",
                    $"{table} {group.Key.Name}".TrimEnd(),
                    $"{Plurals.Count(group.Count(), "mention")} in {string.Join(", ", group.Select(hit => hit.Column).Distinct())}"
                ),
                group.Key.IsErasable ? token => EraseAsync(table, rule, group, token) : null
            )
            {
                Resource = group.Key.Name,
                IsOtherMatch = group.Key.IsOtherMatch,
            });
    }

    private IEnumerable<Hit> Search(DbDataReader row, TableRule rule)
    {
        var resource = row.GetValue(0) as string;
        if (valuesOf(rule.NameOf(resource)) is not { } values)
            yield break;

        for (var i = 1; i < row.FieldCount; i++)
        {
            var column = row.GetName(i);
            var cell = row.GetValue(i);
            if (!Contains(values.Everywhere, cell))
                continue;

            var isOtherMatch = !Contains(values, cell);
            var isErasable =
                !isOtherMatch
                && cell is string text
                && (
                    rule.DeletesRows
                        ? column != rule.Resource
                        : rule.Redacted.Contains(column)
                            && JsonEraser.Redact(values, text, rule.Fields) != text
                );
            yield return new(resource, column, cell as string ?? "", isErasable, isOtherMatch);
        }
    }

    private static bool Contains(ErasedValues values, object cell) =>
        cell switch
        {
            byte[] bytes => values.OccursIn(bytes),
            string text => values.OccursIn(text),
            _ => false,
        };

    private async Task EraseAsync(
        string table,
        TableRule rule,
        IEnumerable<Hit> hits,
        CancellationToken cancellationToken
    )
    {
        foreach (var hit in hits.Distinct())
        {
            var change = rule.DeletesRows
                ? $"DELETE FROM {table} AS t"
                : $"UPDATE {table} AS t SET {hit.Column} = @new";
            await database.RunAsync(
                "erase a value",
                $"{change} WHERE {hit.Column} = @old AND {rule.Resource} = @resource",
                cancellationToken,
                ("old", hit.Text),
                (
                    "new",
                    JsonEraser.Redact(valuesOf(rule.NameOf(hit.Resource))!, hit.Text, rule.Fields)
                ),
                ("resource", hit.Resource)
            );
        }
    }

    private sealed record Hit(
        string? Resource,
        string Column,
        string Text,
        bool IsErasable,
        bool IsOtherMatch
    );
}
