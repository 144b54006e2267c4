using System.Data;
using System.Data.Common;
using System.Globalization;

namespace OrleansMl.Connectors.Tables;

/// <summary>Runs statements on one open connection, within its current transaction and time limit.</summary>
internal sealed class TableSession(
    DbConnection connection,
    int timeoutSeconds,
    CancellationToken cancellationToken
)
{
    private DbTransaction? _transaction;

    public DbConnection Connection => connection;

    public CancellationToken CancellationToken => cancellationToken;

    public DbCommand CreateCommand(string sql)
    {
        var command = connection.CreateCommand();
        command.CommandText = sql;
        command.CommandTimeout = timeoutSeconds;
        command.Transaction = _transaction;
        return command;
    }

    public async Task ExecuteAsync(string sql)
    {
        await using var command = CreateCommand(sql);
        await command.ExecuteNonQueryAsync(cancellationToken);
    }

    public async Task<long?> QueryIntegerAsync(string sql)
    {
        await using var command = CreateCommand(sql);
        return await command.ExecuteScalarAsync(cancellationToken) is { } value and not DBNull
            ? Convert.ToInt64(value, CultureInfo.InvariantCulture)
            : null;
    }

    /// <summary>Commits if the action succeeds. Otherwise, closing the connection rolls back.</summary>
    public async Task TransactAsync(Func<Task> action)
    {
        // A statement after the lock must see what the lock's previous holder has committed.
        _transaction = await connection.BeginTransactionAsync(
            IsolationLevel.ReadCommitted,
            cancellationToken
        );
        await action();

        await _transaction.CommitAsync(cancellationToken);
        await _transaction.DisposeAsync();
        _transaction = null;
    }
}
