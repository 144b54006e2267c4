using System.Data.Common;
using System.Globalization;
using Npgsql;
using OrleansMl.Contracts;
using OrleansMl.Storage.Operations.Failovers;
using OrleansMl.Storage.Operations.Setup;

namespace OrleansMl.Storage.Operations;

/// <summary>
/// PostgreSQL through Npgsql, compatible with PgBouncer. Uses only startup parameters that all poolers accept. Under transaction pooling,
/// session settings are applied per transaction.
/// </summary>
internal sealed class PostgreSqlDatabase : Database
{
    /// <summary>The advisory lock of migrations: "OrleansM" in ASCII.</summary>
    private const long MigrationLock = 0x4F726C65616E734D;

    private const string AdminShutdown = "57P01";
    private const string CrashShutdown = "57P02";

    // Bounds how long a listener takes to detect a silently lost server.
    private const int KeepAliveSeconds = 10;

    private const string IdleLimit = "idle_in_transaction_session_timeout";

    // Detecting a pooler takes several attempts, because another client may take the session between two statements.
    private const int PoolerDetectionAttempts = 5;

    // Npgsql's default is 100, which is also PostgreSQL's default limit for all clients together.
    private const int DefaultPoolSize = 10;
    private const int ReservedPoolSize = 2;

    // With Npgsql's 8 KiB, the system calls dominate the cost of sending and receiving blocks and keys.
    private const int DefaultBufferBytes = 64 << 10;

    private readonly NpgsqlDataSource _dataSource;
    private readonly Lazy<PostgreSqlDatabase> _reserved;
    private readonly SessionInitializer _sessions;
    private readonly string? _limitIdle;
    private readonly PostgreSqlLogin _login;
    private readonly NpgsqlConnectionStringBuilder _settings;
    private readonly string? _quotedSchema;
    private readonly SearchPath? _searchPath;
    private volatile int _lastNotifier;

    public PostgreSqlDatabase(
        PostgreSqlLogin login,
        TimeSpan idleTransaction,
        DatabaseRetry retry,
        string schema = "",
        string? silo = null,
        PostgreSqlDatabase? reservedFor = null
    )
        : base(retry)
    {
        var builder = new NpgsqlConnectionStringBuilder(login.ConnectionString);
        if (schema.Length > 0)
        {
            _quotedSchema = $"\"{schema.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";
            builder.SearchPath = _quotedSchema;
        }

        // Only the base class distinguishes a keyword that is set from one that has its default.
        var given = new DbConnectionStringBuilder { ConnectionString = builder.ConnectionString };
        if (!given.ContainsKey("Maximum Pool Size"))
            builder.MaxPoolSize = Math.Max(DefaultPoolSize, builder.MinPoolSize);
        if (!given.ContainsKey("Read Buffer Size"))
            builder.ReadBufferSize = DefaultBufferBytes;
        if (!given.ContainsKey("Write Buffer Size"))
            builder.WriteBufferSize = DefaultBufferBytes;
        if (reservedFor is not null)
        {
            builder.MinPoolSize = 0;
            builder.MaxPoolSize = ReservedPoolSize;
        }
        PoolSize = builder.MaxPoolSize;
        _reserved = new(() => new(login, idleTransaction, retry, schema, silo, reservedFor: this));
        Commits = reservedFor?.Commits ?? new(TimeProvider.System);

        if (silo is not null)
        {
            Tag = SiloTag.Of(silo);
            builder.ApplicationName = SiloTag.Append(builder.ApplicationName, Tag);
        }

        // Preserve session settings. Nothing else needs resetting.
        builder.NoResetOnClose = true;
        // The operator's own options win.
        _limitIdle = builder.Options?.Contains(IdleLimit, StringComparison.Ordinal) is true
            ? null
            : string.Create(
                CultureInfo.InvariantCulture,
                $"{IdleLimit} = {idleTransaction.TotalMilliseconds:F0}"
            );
        Location = string.Create(
            CultureInfo.InvariantCulture,
            $"{builder.Host}:{builder.Port}/{builder.Database}"
        );
        _login = login;
        _settings = builder;
        _searchPath = SearchPath.Of(builder);

        // An outdated silo remains a member, so the reserved pool stays open to it.
        _sessions = new SessionInitializer(
            _limitIdle,
            _searchPath,
            reservedFor is null ? Commits : null
        );
        _dataSource = login
            .CreateBuilder(builder)
            .UsePhysicalConnectionInitializer(_sessions.Initialize, _sessions.InitializeAsync)
            .Build();
    }

    /// <summary>Whether a pooler shares server sessions between connections. Detected when listening starts.</summary>
    public bool IsShared { get; private set; }

    /// <summary>The <see cref="SiloTag"/> of this process's sessions; empty outside a silo.</summary>
    public string Tag { get; } = "";

    public override string Invariant => "Npgsql";

    public override string SqlFolder => "PostgreSql";

    // A copy on the same server has a different OID. A file-level copy has a different server start time.
    public override string SelectPlace =>
        "SELECT oid || ' ' || extract(epoch FROM pg_postmaster_start_time()) FROM pg_database WHERE datname = current_database()";

    public override DbDataSource DataSource => _dataSource;

    public override int PoolSize { get; }

    // The driver numbers its statements per connection, so on a shared session a name could run another client's statement.
    public override bool CanPrepare => !_sessions.HasSeenPooler;

    public override CommitLedger Commits { get; }

    public override Database Reserved => _reserved.Value;

    public override string Location { get; }

    public override string Position(string text, char character) =>
        $"strpos({text}, '{character}')";

    public override string InJsonArray(string column, string parameter) =>
        $"{column} IN (SELECT json_array_elements_text({parameter}::json))";

    public override string SelectFromJsonArray(string expression, string parameter) =>
        $"SELECT {expression}, json_array_elements_text({parameter}::json)";

    public override string SelectBytes(string parameter) =>
        $"SELECT decode(hex, 'hex') AS bytes FROM json_array_elements_text({parameter}::json) AS hex";

    public override string LockRow(string select) => $"{select} FOR UPDATE";

    public override Task LockNameAsync(
        DbConnection connection,
        string name,
        CancellationToken cancellationToken
    ) =>
        connection.RunAsync(
            "SELECT pg_advisory_xact_lock(hashtextextended(@name, 0))",
            cancellationToken,
            ("name", name)
        );

    // A transaction that only notifies waits for neither the disk nor a replica.
    public override async Task NotifyAsync(string[] topics, CancellationToken cancellationToken)
    {
        await using var connection = await _dataSource.OpenConnectionAsync(cancellationToken);
        _lastNotifier = connection.ProcessID;
        var notify = new SqlStatement("SELECT pg_notify('oml_events', topic) FROM @rows")
        {
            Rows = [("topic", topics)],
            OnRow = static _ => { },
        };
        await RunBatchAsync(connection, [notify], cancellationToken);
    }

    /// <summary>Closes the idle connections of both pools, and the busy ones when they are returned.</summary>
    public void ClearPools()
    {
        _dataSource.Clear();
        if (_reserved.IsValueCreated)
            _reserved.Value.ClearPools();
    }

    /// <summary>Creates a source of connections outside the pool. The caller disposes it.</summary>
    public NpgsqlDataSource CreateUnpooledSource(Action<NpgsqlConnectionStringBuilder> adjust)
    {
        var settings = new NpgsqlConnectionStringBuilder(_settings.ConnectionString)
        {
            Pooling = false,
        };
        adjust(settings);
        return _login.CreateBuilder(settings).Build();
    }

    public override async Task ListenAsync(
        Action listening,
        Action<string> heard,
        CancellationToken cancellationToken
    )
    {
        // Use a dedicated keep-alive connection. A pooled one would deliver notifications to its next user.
        await using var source = CreateUnpooledSource(settings =>
            settings.KeepAlive = KeepAliveSeconds
        );
        await using var connection = await source.OpenConnectionAsync(cancellationToken);
        connection.Notification += (_, notification) =>
        {
            // This process has already woken its own consumers.
            if (notification.PID != _lastNotifier)
                heard(notification.Payload);
        };
        _lastNotifier = 0;
        IsShared = await IsSharedAsync(connection, cancellationToken);
        if (IsShared)
            throw new NotSupportedException(
                $"The connection pooler at {Location} uses transaction pooling, which does not deliver notifications. Set pool_mode = session in PgBouncer, or connect the silos directly to the server."
            );
        await connection.RunAsync("LISTEN oml_events", cancellationToken);
        listening();
        while (true)
            await connection.WaitAsync(cancellationToken);
    }

    public override async Task<DbTransaction> BeginAsync(
        DbConnection connection,
        CancellationToken cancellationToken
    )
    {
        var transaction = await base.BeginAsync(connection, cancellationToken);
        if (IsShared && _limitIdle is not null)
            await connection.RunAsync($"SET LOCAL {_limitIdle}", cancellationToken);
        return transaction;
    }

    public override async Task PrepareAsync(
        DbConnection connection,
        CancellationToken cancellationToken
    )
    {
        if (_searchPath is null)
            return;

        // The new schema is rolled back if the session would not use it.
        await using var transaction = await BeginAsync(connection, cancellationToken);
        if (_quotedSchema is not null && !await HasSchemaAsync(connection, cancellationToken))
        {
            await LockMigrationsAsync(connection, cancellationToken);
            await connection.RunAsync(
                $"CREATE SCHEMA IF NOT EXISTS {_quotedSchema}",
                cancellationToken
            );
        }

        await using (var query = _searchPath.CreateQuery(connection))
        await using (var result = await query.ExecuteReaderAsync(cancellationToken))
            _searchPath.Require(result, mustExist: true);
        await transaction.CommitAsync(cancellationToken);
    }

    public override async Task FinishMigrationsAsync(
        DbConnection connection,
        CancellationToken cancellationToken
    )
    {
        await SqlSiloFence.GuardTablesAsync(connection, cancellationToken);

        var name = await connection.ScalarAsync("SHOW application_name", cancellationToken);
        if (!$"{name}".EndsWith(Tag, StringComparison.Ordinal))
            throw new InvalidInputException(
                $"The database {Location} sees this silo as '{name}', but expected a name that ends with '{Tag}'. It could therefore not stop the writes of a dead silo. Make the connection pooler pass application_name unchanged; in PgBouncer, set application_name_add_host = 0."
            );
    }

    public override async Task<bool> AcceptsWritesAsync(
        DbConnection connection,
        CancellationToken cancellationToken
    )
    {
        if (
            await connection.ScalarAsync("SHOW transaction_read_only", cancellationToken)
            is not "on"
        )
            return true;

        // New connections go to the new primary, if there is one.
        ClearPools();
        return false;
    }

    public override Task<string?> FindWriteRejectionAsync(
        DbConnection connection,
        CancellationToken cancellationToken
    ) => WriteRejections.FindAsync(connection, cancellationToken);

    public override async Task<DbConnection> OpenAsync(CancellationToken cancellationToken)
    {
        var connection = await _dataSource.OpenConnectionAsync(cancellationToken);
        try
        {
            await connection.ScalarAsync("SELECT 1", cancellationToken);
            return connection;
        }
        catch (DbException e)
        {
            OnFailed(e);
            await connection.DisposeAsync();
            throw;
        }
    }

    protected internal override void OnFailed(DbException error)
    {
        // A commit that lost its session, or its server, no longer waits for the replica.
        Commits.Doubt();

        // These errors concern all pooled connections. A timeout may only mean that the pool is busy.
        if (
            error
                is PostgresException
                {
                    SqlState: AdminShutdown
                        or CrashShutdown
                        or PostgresErrorCodes.ReadOnlySqlTransaction
                }
            || DatabaseRetry.LacksPrimary(error)
        )
            _dataSource.Clear();
        RecheckHosts(_dataSource, error);
    }

    /// <summary>
    /// Makes the next connection try every server again if none was suitable. The driver otherwise remembers for 10 s that a
    /// server was a replica or offline, and a silo that finds a new primary that much later than the others is removed.
    /// </summary>
    public static void RecheckHosts(NpgsqlDataSource source, Exception? error)
    {
        if (
            source is NpgsqlMultiHostDataSource hosts
            && error is DbException failure
            && DatabaseRetry.LacksPrimary(failure)
        )
            hosts.ClearDatabaseStates();
    }

    public override async Task LockMigrationsAsync(
        DbConnection connection,
        CancellationToken cancellationToken
    )
    {
        // The lock may be held longer than the command timeout, so only the token ends the wait.
        await using var command = connection.CreateCommand(
            "SELECT pg_advisory_xact_lock(@key)",
            ("key", MigrationLock)
        );
        command.CommandTimeout = 0;
        await command.ExecuteNonQueryAsync(cancellationToken);
    }

    public override async ValueTask DisposeAsync()
    {
        if (_reserved.IsValueCreated)
            await _reserved.Value.DisposeAsync();
        await base.DisposeAsync();
    }

    // CREATE SCHEMA IF NOT EXISTS needs the privilege even if the schema exists.
    private async Task<bool> HasSchemaAsync(DbConnection connection, CancellationToken token) =>
        await connection.ScalarAsync(
            "SELECT to_regnamespace(@schema) IS NOT NULL",
            token,
            ("schema", _quotedSchema)
        )
            is true;

    /// <summary>Detects session sharing. A dedicated session has a stable backend process that no other connection uses.</summary>
    private async Task<bool> IsSharedAsync(
        NpgsqlConnection connection,
        CancellationToken cancellationToken
    )
    {
        var own = await ProcessAsync(connection, cancellationToken);
        for (var i = 0; i < PoolerDetectionAttempts; i++)
        {
            await using var other = await _dataSource.OpenConnectionAsync(cancellationToken);
            if (
                own.Equals(await ProcessAsync(other, cancellationToken))
                || !own.Equals(await ProcessAsync(connection, cancellationToken))
            )
                return true;
        }
        return false;
    }

    private static async Task<object> ProcessAsync(
        DbConnection connection,
        CancellationToken cancellationToken
    ) => (await connection.ScalarAsync("SELECT pg_backend_pid()", cancellationToken))!;
}
