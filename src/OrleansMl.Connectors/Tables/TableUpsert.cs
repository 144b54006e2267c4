using OrleansMl.Contracts;
using OrleansMl.Contracts.Connections;
using static System.FormattableString;

namespace OrleansMl.Connectors.Tables;

/// <summary>
/// Loads rows into a temporary table with the target's types, verifies their keys, and then updates and inserts in one transaction.
/// Unlike the servers' own upserts, this needs no unique index, and can update a table that has other required columns.
/// </summary>
internal sealed class TableUpsert(
    TableSession session,
    TargetTable table,
    ScoringDestination destination,
    IReadOnlyList<DestinationColumn> columns
)
{
    private readonly TableDialect _dialect = table.Dialect;

    // The key columns come first.
    private readonly List<DestinationColumn> _key = [.. columns.Take(destination.Key.Count)];

    private string StagedKey => List(_key, column => column.Name);

    private string Stage => _dialect.Temporary("oml_staged_scores");

    private string Match =>
        string.Join(" AND ", _key.Select(column => $"t.{column.Name} = s.{column.Name}"));

    /// <summary>Reads each sequence twice. Each row ends with its number, counted from 1.</summary>
    /// <param name="rejectedKeys">The keys of the rows without scores.</param>
    /// <param name="cleared">The columns that become null in those rows.</param>
    public Task RunAsync(
        IAsyncEnumerable<object?[][]> batches,
        IAsyncEnumerable<object?[][]> rejectedKeys,
        IReadOnlyList<DestinationColumn> cleared,
        Func<Task> requireCurrent
    ) =>
        session.TransactAsync(async () =>
        {
            await session.ExecuteAsync(_dialect.Settings);
            await StageAsync(Stage, columns, batches, "result row");
            if (!destination.KeepLast)
                await RequireUniqueKeysAsync();

            await table.LockAsync();

            // A key that also has a scored row gets that prediction afterwards.
            if (cleared.Count > 0)
                await ClearAsync(rejectedKeys, cleared);
            await MergeAsync();
            await requireCurrent();
        });

    private static string List(
        IEnumerable<DestinationColumn> columns,
        Func<DestinationColumn, string> format
    ) => string.Join(", ", columns.Select(format));

    private async Task StageAsync(
        string stage,
        IReadOnlyList<DestinationColumn> staged,
        IAsyncEnumerable<object?[][]> batches,
        string rowName
    )
    {
        await session.ExecuteAsync(
            _dialect.CreateStage(
                stage,
                table.QuotedName,
                List(staged, column => $"t.{column.Name}")
            )
        );
        await foreach (var rows in batches)
        {
            RequireKeys(rows);
            await _dialect.StageAsync(session, stage, staged, rows);
        }

        await RequireExactKeysAsync(stage, batches, rowName);
    }

    private async Task ClearAsync(
        IAsyncEnumerable<object?[][]> keys,
        IReadOnlyList<DestinationColumn> cleared
    )
    {
        var stage = _dialect.Temporary("oml_rejected_keys");
        await StageAsync(stage, _key, keys, "rejected row");
        await session.ExecuteAsync(
            _dialect.Analyze(stage)
                + _dialect.Update(
                    table.QuotedName,
                    stage,
                    Match,
                    cleared.Select(column => $"{column.Name} = NULL")
                )
        );
    }

    private void RequireKeys(object?[][] rows)
    {
        foreach (var row in rows)
        {
            if (Array.IndexOf(row, null, 0, _key.Count) is >= 0 and var missing)
                throw new InvalidInputException(
                    $"write_to.key: '{_key[missing].Source.Name}' is missing in result row {row[^1]}. No rows were written."
                );
        }
    }

    // Databases round decimals and times without an error, and a rounded key would identify another row.
    private async Task RequireExactKeysAsync(
        string stage,
        IAsyncEnumerable<object?[][]> batches,
        string rowName
    )
    {
        var selection = List(_key, column =>
            column.IsBinary ? column.Name : _dialect.AsText(column)
        );
        await using var command = session.CreateCommand(
            $"SELECT {selection} FROM {stage} ORDER BY oml_row"
        );
        await using var staged = await command.ExecuteReaderAsync(session.CancellationToken);

        await foreach (var row in batches.SelectMany(rows => rows))
        {
            await staged.ReadAsync(session.CancellationToken);
            for (var i = 0; i < _key.Count; i++)
            {
                if (!DestinationColumn.IsPreserved(row[i]!, staged.GetValue(i)))
                    throw new InvalidInputException(
                        $"write_to.key: the table's type {_key[i].Type} cannot store '{_key[i].Source.Name}' of {rowName} {row[^1]} exactly. No rows were written."
                    );
            }
        }
    }

    private async Task RequireUniqueKeysAsync()
    {
        var repeated = await session.QueryIntegerAsync(
            $"SELECT MIN(last_row) FROM (SELECT MAX(oml_row) AS last_row FROM {Stage} GROUP BY {StagedKey} HAVING COUNT(*) > 1) repeated"
        );
        if (repeated is not null)
            throw new InvalidInputException(
                Invariant(
                    $"write_to.key: result row {repeated} has the same {List(_key, column => $"'{column.Source.Name}'")} as an earlier row. No rows were written. Choose a unique key, or set 'keep_last: true'."
                )
            );
    }

    private async Task MergeAsync()
    {
        var staged = destination.KeepLast
            ? $"(SELECT * FROM (SELECT a.*, ROW_NUMBER() OVER (PARTITION BY {StagedKey} ORDER BY oml_row DESC) AS oml_age FROM {Stage} a) ranked WHERE oml_age = 1)"
            : Stage;
        var assignments = columns
            .Select(column => $"{column.Name} = s.{column.Name}")
            .Skip(_key.Count);
        await session.ExecuteAsync(
            _dialect.Analyze(Stage) + _dialect.Update(table.QuotedName, staged, Match, assignments)
        );

        // Even an INSERT of no rows needs the privilege, and fails on an identity column.
        var added =
            $"FROM {staged} s LEFT JOIN {table.QuotedName} t ON {Match} WHERE t.{_key[0].Name} IS NULL";
        if (await session.QueryIntegerAsync($"SELECT MIN(s.oml_row) {added}") is not null)
            await session.ExecuteAsync(
                $"INSERT INTO {table.QuotedName} ({List(columns, column => column.Name)}) SELECT {List(columns, column => $"s.{column.Name}")} {added}"
            );
    }
}
