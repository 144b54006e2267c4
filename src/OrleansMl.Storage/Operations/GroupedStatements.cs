using System.Data.Common;

namespace OrleansMl.Storage.Operations;

/// <summary>Commits single statements in arrival order and at most once, in transactions that concurrent callers share. Thread-safe.</summary>
internal sealed class GroupedStatements : IAsyncDisposable
{
    private const int MaxStatements = 256;

    // A row that another session has locked must not block the unrelated writes that wait behind it.
    private const string LimitLockWait = "SELECT set_config('lock_timeout', '1s', true)";

    private static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(2);

    // The waits concern a real transaction, so they take real time even where the silo's clock is simulated.
    private static readonly TimeProvider Clock = TimeProvider.System;

    private readonly Database _database;
    private readonly GroupedWrites<ValueTuple, GroupedStatement, int?> _writes;

    // Held during a transaction.
    private readonly SemaphoreSlim _writer = new(1);
    private readonly Dictionary<string, DbCommand> _prepared = [];
    private DbConnection? _connection;
    private volatile bool _isDisposed;

    public GroupedStatements(Database database)
    {
        _database = database;
        _writes = new(database, Clock, MaxStatements, TryCommitAsync)
        {
            StallLimit = Timeout.InfiniteTimeSpan,
        };
    }

    /// <summary>Runs a statement once, and completes when it is durable.</summary>
    /// <returns>
    /// The number of changed rows. Null if the transaction failed, possibly because of another statement and possibly after it was
    /// committed: the caller then runs the statement by itself.
    /// </returns>
    public async Task<int?> TryRunAsync(
        string sql,
        CancellationToken cancellationToken,
        params (string Name, object? Value)[] parameters
    )
    {
        try
        {
            return await _writes.EnqueueAsync(default, new(sql, parameters), 1, cancellationToken);
        }
        catch (OperationCanceledException)
        {
            // A write that has begun must not overtake the caller's next one.
            if (await _writer.WaitAsync(StopLimit, CancellationToken.None))
                _writer.Release();
            throw;
        }
    }

    /// <summary>Waits for a running transaction and closes the connection, unless the database does not respond.</summary>
    public async ValueTask DisposeAsync()
    {
        _isDisposed = true;
        if (!await _writer.WaitAsync(StopLimit))
            return;

        Close();
        _writer.Release();
    }

    // The token is not used, because a canceled command might still commit after the next one.
    private async Task<int?[]> TryCommitAsync(
        ValueTuple key,
        Func<IReadOnlyList<GroupedStatement>> getGroup,
        CancellationToken abandoned
    )
    {
        await _writer.WaitAsync(CancellationToken.None);
        var group = getGroup();
        try
        {
            return group.Count == 0 || _isDisposed
                ? new int?[group.Count]
                : await CommitAsync(group);
        }
        catch (Exception error)
        {
            if (error is DbException failed && DatabaseRetry.IsTransient(failed))
                _database.OnFailed(failed);
            Close();

            // Each caller repeats its statement, and so gets its own error or waits for the database.
            return new int?[group.Count];
        }
        finally
        {
            _writer.Release();
        }
    }

    private async Task<int?[]> CommitAsync(IReadOnlyList<GroupedStatement> group)
    {
        _connection ??= await _database.DataSource.OpenConnectionAsync();
        if (!_connection.CanCreateBatch)
            return CommitPrepared(_connection, group);

        var watch = _database.Watch(_connection);
        var changed = await CommitBatchAsync(_connection, group);
        watch?.Confirm();

        // A server's connections are limited, so they return to the pool between groups.
        Close();
        return changed;
    }

    private void Close()
    {
        var connection = _connection;
        _connection = null;
        foreach (var command in _prepared.Values)
            command.Dispose();
        _prepared.Clear();
        connection?.Dispose();
    }

    /// <summary>PostgreSQL runs a batch as one implicit transaction, in one round trip.</summary>
    private static async Task<int?[]> CommitBatchAsync(
        DbConnection connection,
        IReadOnlyList<GroupedStatement> group
    )
    {
        await using var batch = connection.CreateBatch();
        batch.Add(LimitLockWait, []);
        foreach (var statement in group)
            batch.Add(statement.Sql, statement.Parameters);

        await batch.ExecuteNonQueryAsync();
        return [.. batch.BatchCommands.Skip(1).Select(command => command.RecordsAffected)];
    }

    /// <summary>SQLite compiles a command once for as long as its connection stays open.</summary>
    private int?[] CommitPrepared(DbConnection connection, IReadOnlyList<GroupedStatement> group)
    {
        using var transaction = connection.BeginTransaction();
        var changed = new int?[group.Count];
        for (var i = 0; i < group.Count; i++)
        {
            var (sql, parameters) = group[i];
            if (!_prepared.TryGetValue(sql, out var command))
            {
                command = connection.CreateCommand(sql);
                _prepared[sql] = command;
            }

            command.Transaction = transaction;
            command.SetParameters(parameters);
            changed[i] = command.ExecuteNonQuery();
        }
        transaction.Commit();
        return changed;
    }
}
