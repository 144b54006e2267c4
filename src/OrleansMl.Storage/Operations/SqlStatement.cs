using System.Data.Common;
using Npgsql;

namespace OrleansMl.Storage.Operations;

/// <summary>One frequent statement, which is prepared where possible and can take many rows at once.</summary>
/// <param name="sql">A constant, because each connection keeps what it has prepared.</param>
internal sealed class SqlStatement(string sql, params (string Name, object? Value)[] parameters)
{
    private const string RowsMarker = "@rows";

    /// <summary>
    /// The columns of the table <c>given</c>, which the SQL reads with <c>FROM @rows</c>. They have equal lengths. SQLite runs the
    /// statement once per row, so it must not aggregate or sort them.
    /// </summary>
    public (string Name, Array Values)[] Rows { get; init; } = [];

    /// <summary>Receives the result. Must be set if, and only if, the statement returns rows.</summary>
    public Action<DbDataReader>? OnRow { get; set; }

    /// <summary>
    /// Keeps the statement's batch from being prepared. A plan that was made for a small table scans all of it, and is kept until the
    /// table is next analyzed.
    /// </summary>
    public bool IsPlannedEachTime { get; init; }

    /// <summary>Runs statements in order; on PostgreSQL, in one round trip.</summary>
    /// <returns>The number of rows that each statement changed.</returns>
    public static async Task<int[]> RunAsync(
        DbConnection connection,
        IReadOnlyList<SqlStatement> statements,
        bool canPrepare,
        CancellationToken token
    )
    {
        if (statements.Count > 0 && connection is NpgsqlConnection server)
            return await RunWithArraysAsync(server, statements, canPrepare, token);

        var changed = new int[statements.Count];
        for (var i = 0; i < changed.Length; i++)
            changed[i] = await statements[i].RunPerRowAsync(connection, token);
        return changed;
    }

    private static async Task<int[]> RunWithArraysAsync(
        NpgsqlConnection connection,
        IReadOnlyList<SqlStatement> statements,
        bool canPrepare,
        CancellationToken token
    )
    {
        await using var batch = new NpgsqlBatch(connection);
        foreach (var statement in statements)
            statement.AddTo(batch);
        if (canPrepare && !statements.Any(statement => statement.IsPlannedEachTime))
            await batch.PrepareAsync(token);

        await using (var reader = await batch.ExecuteReaderAsync(token))
        {
            // The reader skips the statements that have no result.
            foreach (var statement in statements)
            {
                if (statement.OnRow is not { } onRow)
                    continue;
                while (await reader.ReadAsync(token))
                    onRow(reader);
                await reader.NextResultAsync(token);
            }
        }

        var changed = new int[statements.Count];
        for (var i = 0; i < changed.Length; i++)
            changed[i] = Math.Max(0, batch.BatchCommands[i].RecordsAffected);
        return changed;
    }

    private void AddTo(NpgsqlBatch batch)
    {
        var arrays = string.Join(", ", Rows.Select(column => $"@{column.Name}"));
        var names = string.Join(", ", Rows.Select(column => column.Name));
        batch.Add(WithRows($"unnest({arrays}) AS given ({names})"), [.. Rows, .. parameters]);
    }

    private async Task<int> RunPerRowAsync(DbConnection connection, CancellationToken token)
    {
        var values = string.Join(", ", Rows.Select(column => $"@{column.Name} AS {column.Name}"));
        await using var command = connection.CreateCommand(
            WithRows($"(SELECT {values}) AS given"),
            [.. Rows, .. parameters]
        );

        var changed = 0;
        var count = Rows is [var first, ..] ? first.Values.Length : 1;
        for (var row = 0; row < count; row++)
        {
            for (var i = 0; i < Rows.Length; i++)
                command.Parameters[i].Value = Rows[i].Values.GetValue(row) ?? DBNull.Value;

            await using var reader = await command.ExecuteReaderAsync(token);
            while (await reader.ReadAsync(token))
                OnRow!(reader);
            await reader.CloseAsync();
            changed += Math.Max(0, reader.RecordsAffected);
        }
        return changed;
    }

    private string WithRows(string table) =>
        Rows.Length == 0 ? sql : sql.Replace(RowsMarker, table, StringComparison.Ordinal);
}
