using System.Data.Common;
using Npgsql;
using OrleansMl.Core.Operations;
using OrleansMl.Storage.Operations.Failovers;

namespace OrleansMl.Storage.Operations;

/// <summary>
/// Fences silos in PostgreSQL. A trigger on every table checks the writer, so the fence covers grain state, reminders and all stores
/// without their cooperation (ADR 0039).
/// </summary>
/// <param name="probeTimeout">How long a probe waits for the database.</param>
internal sealed class SqlSiloFence(
    PostgreSqlDatabase database,
    RollbackDetector rollbacks,
    TimeSpan probeTimeout
) : ISiloFence, IAsyncDisposable
{
    /// <summary>The SQLSTATE with which the database rejects a fenced silo's write.</summary>
    public const string Rejected = "OM001";

    // A dead silo must still be able to read and update the membership table, and a starting one to migrate.
    private const string UnguardedTables = """
        SELECT oid::regclass::text FROM pg_class c
        WHERE relkind = 'r' AND relnamespace = (SELECT relnamespace FROM pg_class WHERE oid = to_regclass('oml_fenced_silo'))
          AND (relname LIKE 'oml\_%' OR relname IN ('orleansstorage', 'orleansreminderstable')) AND relname <> 'oml_migration'
          AND NOT EXISTS (SELECT 1 FROM pg_trigger WHERE tgrelid = c.oid AND tgname = 'oml_fence')
        """;

    private const string Tags = "json_array_elements_text(@tags::json) AS given (tag)";

    // A second row marks a fence as a suspension, which its silo may lift.
    private const string Marker = "tag || ' suspended'";

    private readonly NpgsqlDataSource _probes = database.CreateUnpooledSource(settings =>
    {
        settings.CommandTimeout = (int)probeTimeout.TotalSeconds;
        settings.Timeout = settings.CommandTimeout;
    });
    private NpgsqlConnection? _probe;

    public string? Outdated => rollbacks.Outdated;

    public string? WriteProblem => rollbacks.WriteProblem;

    /// <summary>Adds the trigger to each table that lacks it, so that no migration can forget it.</summary>
    public static async Task GuardTablesAsync(DbConnection connection, CancellationToken token)
    {
        var tables = await connection.QueryAsync(UnguardedTables, row => row.GetString(0), token);

        // One transaction per table: locking them all could deadlock with running silos. Another starting silo may be faster.
        foreach (var table in tables)
            await connection.RunAsync(
                $"""
                DO $$ BEGIN
                    PERFORM set_config('synchronous_commit', 'off', true);
                    CREATE TRIGGER oml_fence BEFORE INSERT OR UPDATE OR DELETE ON {table} FOR EACH STATEMENT EXECUTE FUNCTION oml_check_fence();
                EXCEPTION WHEN duplicate_object THEN NULL;
                END $$
                """,
                token
            );
    }

    public Task FenceAsync(
        IReadOnlyCollection<string> silos,
        CancellationToken cancellationToken
    ) =>
        AddFencesAsync(
            silos,
            $"""
            DELETE FROM oml_fenced_silo WHERE fenced_at < now() - interval '1 year' OR tag IN (SELECT {Marker} FROM {Tags});
            INSERT INTO oml_fenced_silo (tag) SELECT tag FROM {Tags} ON CONFLICT DO NOTHING
            """,
            cancellationToken
        );

    public Task SuspendAsync(string silo, CancellationToken cancellationToken) =>
        AddFencesAsync(
            [silo],
            $"""
            WITH added AS (INSERT INTO oml_fenced_silo (tag) SELECT tag FROM {Tags} ON CONFLICT DO NOTHING RETURNING tag)
            INSERT INTO oml_fenced_silo (tag) SELECT {Marker} FROM added ON CONFLICT DO NOTHING
            """,
            cancellationToken
        );

    public Task DrainAsync(CancellationToken cancellationToken) =>
        EndOwnSessionsAsync(thenRun: null, cancellationToken);

    public Task ResumeAsync(CancellationToken cancellationToken) =>
        EndOwnSessionsAsync(
            $"""
            WITH marker AS (DELETE FROM oml_fenced_silo WHERE tag IN (SELECT {Marker} FROM {Tags}) RETURNING tag)
            DELETE FROM oml_fenced_silo WHERE tag IN (SELECT tag FROM {Tags}) AND EXISTS (SELECT 1 FROM marker)
            """,
            cancellationToken
        );

    public async Task<bool?> ProbeAsync(CancellationToken cancellationToken)
    {
        // A connection can break while the database is available, for example when a fence ends it.
        if (_probe is not null)
        {
            var began = TimeProvider.System.GetTimestamp();
            if (await TryProbeAsync(cancellationToken) is { } isFenced)
                return isFenced;
            if (TimeProvider.System.GetElapsedTime(began) > probeTimeout / 2)
                return null;
        }
        return await TryProbeAsync(cancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        if (_probe is not null)
            await _probe.DisposeAsync();
        await _probes.DisposeAsync();
    }

    private static async Task EndSessionsAsync(
        DbConnection connection,
        (string, object?) tags,
        CancellationToken token
    )
    {
        // The sessions of an unreachable silo would keep their locks and connection slots until TCP gives up.
        await connection.RunAsync(
            $"SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = current_database() AND usename = session_user AND right(application_name, 20) IN (SELECT tag FROM {Tags})",
            token,
            tags
        );
        await connection.RunAsync(
            $"SELECT pg_advisory_xact_lock(hashtextextended(tag, 0)) FROM {Tags}",
            token,
            tags
        );
    }

    private Task<int> AddFencesAsync(
        IReadOnlyCollection<string> silos,
        string insert,
        CancellationToken cancellationToken
    )
    {
        (string, object?) tags = (
            "tags",
            DatabaseText.Json(silos.Select(SiloTag.Of).Order(StringComparer.Ordinal))
        );
        // The main pool may be full of statements that wait for the dead silo's locks.
        return database.Reserved.ExecuteAsync(
            "fence dead silos",
            async (connection, token) =>
            {
                // Committed first, so that every later statement of these silos fails.
                var added = await connection.RunAsync(insert, token, tags);
                await EndSessionsAsync(connection, tags, token);
                return added;
            },
            cancellationToken
        );
    }

    private async Task EndOwnSessionsAsync(string? thenRun, CancellationToken token)
    {
        // Without the tag, this session is neither fenced nor ended.
        await using var source = database.CreateUnpooledSource(settings =>
        {
            settings.ApplicationName = nameof(OrleansMl);
            var seconds = (int)probeTimeout.TotalSeconds;
            settings.CommandTimeout = seconds;
            settings.Timeout = seconds;
        });
        await using var connection = await source.OpenConnectionAsync(token);

        (string, object?) tags = ("tags", DatabaseText.Json<string[]>([database.Tag]));
        await EndSessionsAsync(connection, tags, token);
        database.ClearPools();
        if (thenRun is not null)
            await connection.RunAsync(thenRun, token, tags);
    }

    private async Task<bool?> TryProbeAsync(CancellationToken cancellationToken)
    {
        var connection = _probe ?? _probes.CreateConnection();
        _probe = null;

        // The driver's own cancellation needs the broken link, so a slow probe is abandoned instead.
        var probe = QueryAsync(connection);
        await (
            (Task)probe.WaitAsync(probeTimeout, TimeProvider.System, cancellationToken)
        ).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (probe.IsCompletedSuccessfully)
        {
            var (isFenced, position) = await probe;
            rollbacks.Observe(position);

            // A session can stay read-only after the database has stopped being so, or after another server took over.
            if (position is { IsReadOnly: false })
                _probe = connection;
            else
                _ = CloseAsync(connection, probe);
            return isFenced || Outdated is not null;
        }

        rollbacks.ObserveFailure(probe.Exception?.InnerException);
        PostgreSqlDatabase.RecheckHosts(_probes, probe.Exception?.InnerException);
        _ = CloseAsync(connection, probe);
        cancellationToken.ThrowIfCancellationRequested();
        return null;
    }

    private async Task<(bool IsFenced, DatabasePosition? Position)> QueryAsync(
        NpgsqlConnection connection
    )
    {
        if (connection.State != System.Data.ConnectionState.Open)
            await connection.OpenAsync(CancellationToken.None);

        if (await rollbacks.ReadAsync(connection) is { } position)
            return (position.IsFenced, position);

        var isFenced = await connection.ScalarAsync(
            $"SELECT {DatabasePositionReader.IsFenced}",
            CancellationToken.None,
            ("tag", database.Tag)
        );
        return (isFenced is true, null);
    }

    private static async Task CloseAsync(NpgsqlConnection connection, Task probe)
    {
        await probe.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await connection.DisposeAsync();
    }
}
