using System.Data;
using System.Data.Common;

namespace OrleansMl.Storage.Operations;

/// <summary>Shorthand over ADO.NET commands with named parameters.</summary>
internal static class DatabaseCommands
{
    public static DbCommand CreateCommand(
        this DbConnection connection,
        string sql,
        params ReadOnlySpan<(string Name, object? Value)> parameters
    )
    {
        var command = connection.CreateCommand();
#pragma warning disable CA2100 // The text is this assembly's own; values go through parameters.
        command.CommandText = sql;
#pragma warning restore CA2100
        command.SetParameters(parameters);
        return command;
    }

    /// <summary>Replaces a command's parameters.</summary>
    public static void SetParameters(
        this DbCommand command,
        ReadOnlySpan<(string Name, object? Value)> parameters
    )
    {
        command.Parameters.Clear();
        foreach (var (name, value) in parameters)
            Bind(command.Parameters, command.CreateParameter(), name, value);
    }

    /// <summary>Appends a statement to a batch.</summary>
    public static void Add(
        this DbBatch batch,
        string sql,
        ReadOnlySpan<(string Name, object? Value)> parameters
    )
    {
        var command = batch.CreateBatchCommand();
#pragma warning disable CA2100 // The text is this assembly's own; values go through parameters.
        command.CommandText = sql;
#pragma warning restore CA2100
        foreach (var (name, value) in parameters)
            Bind(command.Parameters, command.CreateParameter(), name, value);
        batch.BatchCommands.Add(command);
    }

    /// <summary>Adds a parameter. Null is typed as a string, because PostgreSQL requires typed parameters.</summary>
    private static void Bind(
        DbParameterCollection parameters,
        DbParameter parameter,
        string name,
        object? value
    )
    {
        parameter.ParameterName = name;
        if (value is null)
            parameter.DbType = DbType.String;
        parameter.Value = value ?? DBNull.Value;
        parameters.Add(parameter);
    }

    public static async Task<int> RunAsync(
        this DbConnection connection,
        string sql,
        CancellationToken cancellationToken,
        params (string Name, object? Value)[] parameters
    )
    {
        await using var command = connection.CreateCommand(sql, parameters);
        return await command.ExecuteNonQueryAsync(cancellationToken);
    }

    /// <summary>Runs one statement with many sets of values, in one round trip where the driver can.</summary>
    /// <returns>The total number of rows changed.</returns>
    public static async Task<int> RunManyAsync(
        this DbConnection connection,
        string sql,
        IReadOnlyCollection<(string Name, object? Value)[]> rows,
        CancellationToken cancellationToken
    ) => (await connection.RunEachAsync(sql, rows, cancellationToken)).Sum();

    /// <summary>As <see cref="RunManyAsync"/>.</summary>
    /// <returns>Rows changed by each set of values.</returns>
    public static async Task<int[]> RunEachAsync(
        this DbConnection connection,
        string sql,
        IReadOnlyCollection<(string Name, object? Value)[]> rows,
        CancellationToken cancellationToken
    )
    {
        if (rows.Count == 0)
            return [];
        if (!connection.CanCreateBatch)
        {
            var changed = new List<int>(rows.Count);
            await using var command = connection.CreateCommand(sql);
            foreach (var row in rows)
            {
                command.SetParameters(row);
                changed.Add(await command.ExecuteNonQueryAsync(cancellationToken));
            }
            return [.. changed];
        }
        await using var batch = connection.CreateBatch();
        foreach (var row in rows)
            batch.Add(sql, row);
        await batch.ExecuteNonQueryAsync(cancellationToken);
        return [.. batch.BatchCommands.Select(command => command.RecordsAffected)];
    }

    /// <summary>The first column of the first row; null without rows.</summary>
    public static async Task<object?> ScalarAsync(
        this DbConnection connection,
        string sql,
        CancellationToken cancellationToken,
        params (string Name, object? Value)[] parameters
    )
    {
        await using var command = connection.CreateCommand(sql, parameters);
        var value = await command.ExecuteScalarAsync(cancellationToken);
        return value is DBNull ? null : value;
    }

    public static async Task<List<T>> QueryAsync<T>(
        this DbConnection connection,
        string sql,
        Func<DbDataReader, T> read,
        CancellationToken cancellationToken,
        params (string Name, object? Value)[] parameters
    )
    {
        await using var command = connection.CreateCommand(sql, parameters);
        await using var reader = await command.ExecuteReaderAsync(cancellationToken);
        var rows = new List<T>();
        while (await reader.ReadAsync(cancellationToken))
            rows.Add(read(reader));
        return rows;
    }
}
