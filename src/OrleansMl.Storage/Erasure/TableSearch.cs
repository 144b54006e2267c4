using System.Data.Common;
using System.Text.Json;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Operations;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Erasure;

/// <summary>Searches every text and binary column. The tables come from the database's schema, so a new one cannot be overlooked.</summary>
internal sealed class TableSearch(
    Database database,
    ErasedValues values,
    Func<string?, bool> includes
)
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

        return hits.GroupBy(hit => (Name: rule.NameOf(hit.Resource), hit.IsErasable))
            .Select(group => new DatabaseFinding(
                new(
                    "database",
                    $"{table} {group.Key.Name}".TrimEnd(),
                    $"{Plurals.Count(group.Count(), "mention")} in {string.Join(", ", group.Select(hit => hit.Column).Distinct())}"
                ),
                group.Key.IsErasable ? token => EraseAsync(table, rule, group, token) : null
            ));
    }

    private IEnumerable<Hit> Search(DbDataReader row, TableRule rule)
    {
        var resource = row.GetValue(0) as string;
        if (!includes(rule.NameOf(resource)))
            yield break;

        for (var i = 1; i < row.FieldCount; i++)
        {
            var cell = row.GetValue(i);
            if (cell is byte[] bytes && values.OccursIn(bytes))
                yield return new(resource, row.GetName(i), "", IsErasable: false);
            var column = row.GetName(i);
            if (
                cell is not string text
                || !(
                    values.OccursIn(text)
                    || (
                        column == rule.Cells && JsonEraser.Concerns(values, JsonElement.Parse(text))
                    )
                )
            )
                continue;

            var isErasable = rule.DeletesRows
                ? column != rule.Resource
                : rule.Redacted.Contains(column)
                    && JsonEraser.Redact(values, text, rule.Fields) != text;
            yield return new(resource, column, text, isErasable);
        }
    }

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
                ("new", JsonEraser.Redact(values, hit.Text, rule.Fields)),
                ("resource", hit.Resource)
            );
        }
    }

    private sealed record Hit(string? Resource, string Column, string Text, bool IsErasable);
}
