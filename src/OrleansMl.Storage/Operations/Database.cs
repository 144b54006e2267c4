using System.Data;
using System.Data.Common;
using OrleansMl.Contracts;
using OrleansMl.Storage.Operations.Failovers;

namespace OrleansMl.Storage.Operations;

/// <summary>
/// Encapsulates the differences between databases; the stores share all portable SQL. <see cref="ExecuteAsync{T}"/> retries while the database
/// is unavailable, so its work must be idempotent. Thread-safe.
/// </summary>
internal abstract class Database(DatabaseRetry retry) : IAsyncDisposable
{
    private GroupedStatements? _grouped;

    /// <summary>Commits the small writes of concurrent callers together.</summary>
    public GroupedStatements Grouped =>
        _grouped
        ?? LazyInitializer.EnsureInitialized(ref _grouped, () => new GroupedStatements(this));

    /// <summary>The driver's ADO.NET invariant name, for Orleans' providers.</summary>
    public abstract string Invariant { get; }

    /// <summary>The folder of this database's SQL among the embedded resources.</summary>
    public abstract string SqlFolder { get; }

    /// <summary>A SELECT of a string that distinguishes this database from any copy of it. Null for an embedded database.</summary>
    public abstract string? SelectPlace { get; }

    /// <summary>Opens pooled connections.</summary>
    public abstract DbDataSource DataSource { get; }

    /// <summary>The most connections that <see cref="DataSource"/> opens. Further callers wait.</summary>
    public virtual int PoolSize => int.MaxValue;

    /// <summary>The same database through a small pool of its own, for membership and health checks, which must not wait behind requests.</summary>
    public virtual Database Reserved => this;

    /// <summary>This process's confirmed commits; null for a database without replicas.</summary>
    public virtual CommitLedger? Commits => null;

    /// <summary>Whether each connection keeps its server session, and so its prepared statements.</summary>
    public virtual bool CanPrepare => false;

    /// <summary>The database's location for messages, without secrets.</summary>
    public abstract string Location { get; }

    /// <summary>Builds a condition that the column's value is in the parameter's JSON string array.</summary>
    public abstract string InJsonArray(string column, string parameter);

    /// <summary>Lets an embedded database reuse its write-ahead log from the start. Waits for no reader or writer.</summary>
    public virtual Task CheckpointAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>An expression: the 1-based position of a character's first occurrence in a string, or 0.</summary>
    public abstract string Position(string text, char character);

    /// <summary>An expression: a string up to and including the first occurrence of a character; empty if there is none.</summary>
    public string SubstringThrough(string text, char character) =>
        $"substr({text}, 1, {Position(text, character)})";

    /// <summary>Builds a SELECT that returns the expression and the string, for each string in the parameter's JSON array.</summary>
    public abstract string SelectFromJsonArray(string expression, string parameter);

    /// <summary>Builds a SELECT that decodes each hex string in the parameter's JSON array into a <c>bytes</c> column.</summary>
    public abstract string SelectBytes(string parameter);

    /// <summary>Makes a SELECT lock its row until the transaction ends.</summary>
    public abstract string LockRow(string select);

    /// <summary>Locks a name until the transaction ends. Does nothing if a transaction locks the whole database.</summary>
    public virtual Task LockNameAsync(
        DbConnection connection,
        string name,
        CancellationToken cancellationToken
    ) => Task.CompletedTask;

    /// <summary>Notifies listening processes about topics, without retries. Does nothing for an embedded database.</summary>
    public virtual Task NotifyAsync(string[] topics, CancellationToken cancellationToken) =>
        Task.CompletedTask;

    /// <summary>Listens for <see cref="NotifyAsync"/> until the connection fails. Returns immediately if the database has no notifications.</summary>
    /// <param name="listening">Called once listening has started.</param>
    /// <param name="heard">Called with each topic.</param>
    public virtual Task ListenAsync(
        Action listening,
        Action<string> heard,
        CancellationToken cancellationToken
    ) => Task.CompletedTask;

    /// <summary>Makes the database ready for migrations, outside any transaction.</summary>
    public abstract Task PrepareAsync(DbConnection connection, CancellationToken cancellationToken);

    /// <summary>Acquires the migration lock within a transaction.</summary>
    public abstract Task LockMigrationsAsync(
        DbConnection connection,
        CancellationToken cancellationToken
    );

    /// <summary>Completes the schema after the migrations have been committed. Idempotent.</summary>
    public virtual Task FinishMigrationsAsync(
        DbConnection connection,
        CancellationToken cancellationToken
    ) => Task.CompletedTask;

    /// <summary>Checks that a connection does not lead to a replica or a read-only server.</summary>
    public virtual Task<bool> AcceptsWritesAsync(
        DbConnection connection,
        CancellationToken cancellationToken
    ) => Task.FromResult(true);

    /// <summary>Returns why a table rejects writes until an administrator changes it, or null.</summary>
    public virtual Task<string?> FindWriteRejectionAsync(
        DbConnection connection,
        CancellationToken cancellationToken
    ) => Task.FromResult<string?>(null);

    /// <summary>Opens a live connection. After a server restart, pooled connections are dead.</summary>
    public virtual async Task<DbConnection> OpenAsync(CancellationToken cancellationToken) =>
        await DataSource.OpenConnectionAsync(cancellationToken);

    public virtual async Task<DbTransaction> BeginAsync(
        DbConnection connection,
        CancellationToken cancellationToken
    ) => await connection.BeginTransactionAsync(cancellationToken);

    /// <summary>Called when opening or using a connection fails with a retryable error.</summary>
    protected internal virtual void OnFailed(DbException error) { }

    /// <inheritdoc cref="DatabaseDeadline.RunAsync"/>
    public Task<T> LimitAsync<T>(
        Func<CancellationToken, Task<T>> work,
        CancellationToken cancellationToken
    ) => DatabaseDeadline.RunAsync(retry.Links, work, cancellationToken);

    /// <summary>Starts watching an operation's commits; null for a database without replicas.</summary>
    public CommitWatch? Watch(DbConnection connection) =>
        Commits is { } ledger ? new CommitWatch(ledger).Attach(connection) : null;

    /// <summary>Runs idempotent work on a connection, with retries.</summary>
    public Task<T> ExecuteAsync<T>(
        string what,
        Func<DbConnection, CancellationToken, Task<T>> work,
        CancellationToken cancellationToken
    ) => RetryAsync(what, isCommand: false, work, cancellationToken);

    /// <summary>Runs one idempotent statement.</summary>
    /// <returns>Rows changed.</returns>
    public Task<int> RunAsync(
        string what,
        string sql,
        CancellationToken cancellationToken,
        params (string Name, object? Value)[] parameters
    ) =>
        ExecuteAsync(
            what,
            (connection, token) => connection.RunAsync(sql, token, parameters),
            cancellationToken
        );

    /// <summary>Runs one repeatable statement like <see cref="RunAsync"/>, but in a transaction that it shares with concurrent callers.</summary>
    /// <remarks>Only for statements that change few rows and whose SQL is a constant.</remarks>
    public async Task<int> RunGroupedAsync(
        string what,
        string sql,
        CancellationToken cancellationToken,
        params (string Name, object? Value)[] parameters
    ) =>
        await LimitAsync(token => Grouped.TryRunAsync(sql, token, parameters), cancellationToken)
        ?? await RunAsync(what, sql, cancellationToken, parameters);

    /// <inheritdoc cref="SqlStatement.RunAsync"/>
    public Task<int[]> RunBatchAsync(
        DbConnection connection,
        IReadOnlyList<SqlStatement> statements,
        CancellationToken cancellationToken
    ) => SqlStatement.RunAsync(connection, statements, CanPrepare, cancellationToken);

    /// <summary>Reads the result of one frequent statement.</summary>
    public async Task<List<T>> QueryAsync<T>(
        DbConnection connection,
        SqlStatement statement,
        Func<DbDataReader, T> read,
        CancellationToken cancellationToken
    )
    {
        List<T> rows = [];
        statement.OnRow = row => rows.Add(read(row));
        await RunBatchAsync(connection, [statement], cancellationToken);
        return rows;
    }

    /// <summary>Reads the rows of one SELECT.</summary>
    public Task<List<T>> QueryAsync<T>(
        string what,
        string sql,
        Func<DbDataReader, T> read,
        CancellationToken cancellationToken,
        params (string Name, object? Value)[] parameters
    ) =>
        ExecuteAsync(
            what,
            (connection, token) => connection.QueryAsync(sql, read, token, parameters),
            cancellationToken
        );

    /// <summary>The first column of the first row; null without rows.</summary>
    public Task<object?> ScalarAsync(
        string what,
        string sql,
        CancellationToken cancellationToken,
        params (string Name, object? Value)[] parameters
    ) =>
        ExecuteAsync(
            what,
            (connection, token) => connection.ScalarAsync(sql, token, parameters),
            cancellationToken
        );

    /// <summary>Runs idempotent work in a transaction, which is rolled back on an exception.</summary>
    public Task<T> TransactAsync<T>(
        string what,
        Func<DbConnection, CancellationToken, Task<T>> work,
        CancellationToken cancellationToken
    ) =>
        RetryAsync(
            what,
            isCommand: true,
            async (connection, token) =>
            {
                await using var transaction = await BeginAsync(connection, token);
                var result = await work(connection, token);
                await transaction.CommitAsync(token);
                return result;
            },
            cancellationToken
        );

    /// <summary>Runs non-idempotent work in a transaction. Only opening the connection is retried.</summary>
    public Task<T> TransactOnceAsync<T>(
        string what,
        Func<DbConnection, CancellationToken, Task<T>> work,
        CancellationToken cancellationToken
    ) => LimitAsync(token => RunOnceAsync(what, work, token), cancellationToken);

    private Task<T> RetryAsync<T>(
        string what,
        bool isCommand,
        Func<DbConnection, CancellationToken, Task<T>> work,
        CancellationToken cancellationToken
    ) =>
        retry.ExecuteAsync(
            what,
            Location,
            async token =>
            {
                try
                {
                    await using var connection = await DataSource.OpenConnectionAsync(token);
                    var watch = Watch(connection);
                    var result = await work(connection, token);
                    if (watch is not null)
                        await watch.ConfirmAsync(connection, isCommand, token);
                    return result;
                }
                catch (DbException e) when (DatabaseRetry.IsTransient(e))
                {
                    OnFailed(e);
                    throw;
                }
            },
            cancellationToken
        );

    private async Task<T> RunOnceAsync<T>(
        string what,
        Func<DbConnection, CancellationToken, Task<T>> work,
        CancellationToken cancellationToken
    )
    {
        await using var connection = await retry.ExecuteAsync(
            what,
            Location,
            OpenAsync,
            cancellationToken
        );
        try
        {
            var watch = Watch(connection);
            await using var transaction = await BeginAsync(connection, cancellationToken);
            var result = await work(connection, cancellationToken);
            await transaction.CommitAsync(cancellationToken);
            if (watch is not null)
                await watch.ConfirmAsync(connection, isCommand: true, cancellationToken);
            return result;
        }
        catch (DbException e) when (DatabaseRetry.IsDiskFault(e))
        {
            throw DatabaseRetry.DescribeDiskFault(what, Location, e);
        }
        catch (DbException e) when (DatabaseRetry.IsTransient(e))
        {
            throw new UnavailableException(
                $"The database {Location} became unavailable while trying to {what}: {e.Message} Try again.",
                e
            )
            {
                IsOutage = true,
            };
        }
    }

    /// <summary>Closes pooled connections.</summary>
    public virtual async ValueTask DisposeAsync()
    {
        await Grouped.DisposeAsync();
        await DataSource.DisposeAsync();
        GC.SuppressFinalize(this);
    }
}
