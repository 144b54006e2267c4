using System.Data;
using System.Data.Common;
using OrleansMl.Contracts;

namespace OrleansMl.Storage.Operations;

/// <summary>
/// The one place where the databases differ. SQL that both understand is shared by the stores; what they don't share is a
/// member here. Every call of <see cref="ExecuteAsync{T}"/> is repeated while the database is away, so the work must be
/// harmless to repeat. Thread-safe.
/// </summary>
internal abstract class Database(DatabaseRetry retry) : IAsyncDisposable
{
    private GroupCommit? _grouped;

    /// <summary>Commits the small writes of concurrent callers together.</summary>
    public GroupCommit Grouped =>
        _grouped ?? LazyInitializer.EnsureInitialized(ref _grouped, () => new GroupCommit(this));

    /// <summary>The invariant that Orleans' providers know the driver by.</summary>
    public abstract string Invariant { get; }

    /// <summary>The folder of this database's SQL among the embedded resources.</summary>
    public abstract string SqlFolder { get; }

    /// <summary>A SELECT of a text that differs between a database and every copy of it, however it was copied; null where the database belongs to one process alone.</summary>
    public abstract string? SelectPlace { get; }

    /// <summary>Opens pooled connections.</summary>
    public abstract DbDataSource DataSource { get; }

    /// <summary>Where the database is, for messages: no secrets.</summary>
    public abstract string Location { get; }

    /// <summary>A condition: the column's value is in a JSON array of texts that the parameter holds.</summary>
    public abstract string InJsonArray(string column, string parameter);

    /// <summary>An expression: the 1-based position of a character's first occurrence in a string, or 0.</summary>
    public abstract string Position(string text, char character);

    /// <summary>An expression: a string up to and including the first occurrence of a character; empty if there is none.</summary>
    public string Through(string text, char character) =>
        $"substr({text}, 1, {Position(text, character)})";

    /// <summary>A SELECT of one row for each text in the parameter's JSON array: an expression, and the text.</summary>
    public abstract string SelectFromJsonArray(string expression, string parameter);

    /// <summary>A SELECT of bytes, in a column <c>bytes</c>: a row for each hexadecimal text in the parameter's JSON array.</summary>
    public abstract string SelectBytes(string parameter);

    /// <summary>Makes a SELECT of one row hold that row until the transaction ends.</summary>
    public abstract string LockRow(string select);

    /// <summary>Locks a name until the transaction ends. Does nothing if a transaction locks the whole database.</summary>
    public virtual Task LockNameAsync(
        DbConnection connection,
        string name,
        CancellationToken cancellationToken
    ) => Task.CompletedTask;

    /// <summary>Tells every process that listens about a topic, when the transaction commits; nothing where one process has the database to itself.</summary>
    public virtual Task NotifyAsync(
        DbConnection connection,
        string topic,
        CancellationToken cancellationToken
    ) => Task.CompletedTask;

    /// <summary>Listens for <see cref="NotifyAsync"/> until the connection breaks; returns at once where nobody notifies.</summary>
    /// <param name="listening">Called when all from now on is heard.</param>
    /// <param name="heard">Called with each topic.</param>
    public virtual Task ListenAsync(
        Action listening,
        Action<string> heard,
        CancellationToken cancellationToken
    ) => Task.CompletedTask;

    /// <summary>Makes the database ready for migrations, outside any transaction.</summary>
    public abstract Task PrepareAsync(DbConnection connection, CancellationToken cancellationToken);

    /// <summary>Waits, inside a transaction, until no one else migrates.</summary>
    public abstract Task LockMigrationsAsync(
        DbConnection connection,
        CancellationToken cancellationToken
    );

    /// <summary>Opens a connection that answers: after a restart of the server a pool is full of dead ones.</summary>
    public virtual async Task<DbConnection> OpenAsync(CancellationToken cancellationToken) =>
        await DataSource.OpenConnectionAsync(cancellationToken);

    /// <summary>Begins a transaction.</summary>
    public virtual async Task<DbTransaction> BeginAsync(
        DbConnection connection,
        CancellationToken cancellationToken
    ) => await connection.BeginTransactionAsync(cancellationToken);

    /// <summary>Told that work on a connection failed, and may be repeated.</summary>
    protected internal virtual void OnFailed(DbConnection connection, DbException error) { }

    /// <summary>Runs repeatable work on a connection.</summary>
    public Task<T> ExecuteAsync<T>(
        string what,
        Func<DbConnection, CancellationToken, Task<T>> work,
        CancellationToken cancellationToken
    ) =>
        retry.ExecuteAsync(
            what,
            Location,
            async token =>
            {
                await using var connection = await DataSource.OpenConnectionAsync(token);
                try
                {
                    return await work(connection, token);
                }
                catch (DbException e) when (DatabaseRetry.IsTransient(e))
                {
                    OnFailed(connection, e);
                    throw;
                }
            },
            cancellationToken
        );

    /// <summary>Runs one repeatable statement.</summary>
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
        await Grouped.TryRunAsync(sql, cancellationToken, parameters)
        ?? await RunAsync(what, sql, cancellationToken, parameters);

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

    /// <summary>Runs repeatable work in a transaction of its own; what it throws rolls it back.</summary>
    public Task<T> TransactAsync<T>(
        string what,
        Func<DbConnection, CancellationToken, Task<T>> work,
        CancellationToken cancellationToken
    ) =>
        ExecuteAsync(
            what,
            async (connection, token) =>
            {
                await using var transaction = await BeginAsync(connection, token);
                var result = await work(connection, token);
                await transaction.CommitAsync(token);
                return result;
            },
            cancellationToken
        );

    /// <summary>Runs work that can't be repeated in a transaction of its own; only the opening of its connection is.</summary>
    public async Task<T> TransactOnceAsync<T>(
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
            await using var transaction = await BeginAsync(connection, cancellationToken);
            var result = await work(connection, cancellationToken);
            await transaction.CommitAsync(cancellationToken);
            return result;
        }
        catch (DbException e) when (DatabaseRetry.IsTransient(e))
        {
            throw new UnavailableException(
                $"The database {Location} became unavailable while trying to {what}: {e.Message} Try again.",
                e
            );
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
