using System.Data.Common;

namespace OrleansMl.Storage.Operations;

/// <summary>Runs each group of a <see cref="GroupCommit"/> as one transaction, synchronously. Not thread-safe.</summary>
internal sealed class GroupSession(Database database) : IDisposable
{
    // A row that another session has locked must not block the unrelated writes that wait behind it.
    private const string LimitLockWait = "SELECT set_config('lock_timeout', '1s', true)";

    private readonly Dictionary<string, DbCommand> _prepared = [];
    private DbConnection? _connection;

    /// <summary>Whether a transaction locks the whole database. Known after the first commit.</summary>
    public bool HasOneWriter => _connection is not null;

    /// <summary>Returns the number of rows that each statement changed.</summary>
    public int[] Commit(IReadOnlyList<GroupedStatement> group)
    {
        _connection ??= database.DataSource.OpenConnection();
        try
        {
            if (!_connection.CanCreateBatch)
                return CommitPrepared(_connection, group);

            var watch = database.Watch(_connection);
            var changed = CommitBatch(_connection, group);
            watch?.Confirm();

            // A server's connections are limited, so they return to the pool between groups.
            Dispose();
            return changed;
        }
        catch (Exception error)
        {
            if (
                error is DbException failed
                && _connection is not null
                && DatabaseRetry.IsTransient(failed)
            )
                database.OnFailed(failed);
            Dispose();
            throw;
        }
    }

    /// <summary>Closes the connection. The next commit opens another.</summary>
    public void Dispose()
    {
        var connection = _connection;
        _connection = null;
        foreach (var command in _prepared.Values)
            command.Dispose();
        _prepared.Clear();
        connection?.Dispose();
    }

    /// <summary>PostgreSQL runs a batch as one implicit transaction, in one round trip.</summary>
    private static int[] CommitBatch(DbConnection connection, IReadOnlyList<GroupedStatement> group)
    {
        using var batch = connection.CreateBatch();
        batch.Add(LimitLockWait, []);
        foreach (var statement in group)
            batch.Add(statement.Sql, statement.Parameters);

        batch.ExecuteNonQuery();
        return [.. batch.BatchCommands.Skip(1).Select(command => command.RecordsAffected)];
    }

    /// <summary>SQLite compiles a command once for as long as its connection stays open.</summary>
    private int[] CommitPrepared(DbConnection connection, IReadOnlyList<GroupedStatement> group)
    {
        using var transaction = connection.BeginTransaction();
        var changed = new int[group.Count];
        for (var i = 0; i < group.Count; i++)
        {
            var (sql, parameters, _) = group[i];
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
