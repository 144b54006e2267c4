using System.Data.Common;
using System.Text.Json;
using Npgsql;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Operations;
using OrleansMl.Core.Operations;

namespace OrleansMl.Storage.Operations;

/// <summary>Compares each probe's <see cref="DatabasePosition"/> with the previous one. The silos count heartbeats in one shared row.</summary>
/// <param name="isRestartable">Whether the silo may end its process. An application's silo keeps running unless the loss is certain.</param>
internal sealed class RollbackDetector(
    PostgreSqlDatabase database,
    bool isRestartable,
    TimeProvider time
) : IRollbackDetector
{
    // Covers the devices that registered after the last probe. Sampling scans all numbers, so a far larger gap would slow it.
    private const int SkippedDevices = 10_000;

    private const string Heartbeat = $"kind = '{CatalogKinds.Database}' AND key = 'heartbeat'";
    private const string Insert =
        "INSERT INTO oml_catalogue (kind, key, status, created_ticks, summary)";

    private readonly Lock _lock = new();
    private DatabasePosition? _seen;
    private Loss? _unrecorded;
    private volatile string? _outdated;
    private bool _hasTimeline = true;
    private Task _beating = Task.CompletedTask;

    public DatabaseRollback? Latest => Volatile.Read(ref _seen)?.Rollback;

    /// <inheritdoc cref="ISiloFence.Outdated"/>
    public string? Outdated => _outdated;

    /// <summary>Reads the position. Returns null on a replica, which may lag without having lost anything.</summary>
    public async Task<DatabasePosition?> ReadAsync(DbConnection connection)
    {
        try
        {
            return await QueryAsync(connection, _hasTimeline);
        }
        catch (PostgresException error)
            when (_hasTimeline
                && error.SqlState
                    is PostgresErrorCodes.FeatureNotSupported
                        or PostgresErrorCodes.InsufficientPrivilege
                        or PostgresErrorCodes.ObjectNotInPrerequisiteState
                        or PostgresErrorCodes.UndefinedFunction
            )
        {
            // Services with shared storage may lack the functions of the write-ahead log.
            var position = await QueryAsync(connection, withTimeline: false);
            _hasTimeline = false;
            return position;
        }
    }

    /// <summary>Takes note of a position. Positions must arrive in the order in which they were read.</summary>
    public void Observe(DatabasePosition found)
    {
        lock (_lock)
        {
            var earlier = _seen;
            Volatile.Write(ref _seen, found);
            if (
                earlier is null
                || found.FindRollbackSince(earlier, time.GetUtcNow()) is not { } rollback
            )
                return;

            _unrecorded ??= new(rollback, found.Rollback, earlier.HighestDevice);
            if (isRestartable || rollback.IsCertain)
                _outdated ??=
                    $"{rollback.Description} This silo may hold state that the database lacks, so it must restart.";
        }
    }

    public async Task<string?> UpdateAsync(CancellationToken cancellationToken)
    {
        DatabasePosition? seen;
        Loss? loss;
        string? outdated;
        lock (_lock)
            (seen, loss, outdated) = (_seen, _unrecorded, _outdated);

        if (loss is not null)
        {
            await RecordAsync(loss, cancellationToken);
            lock (_lock)
                _unrecorded = null;
        }
        // Not awaited, because a heartbeat that waits for the lost server must not delay the record of its loss.
        else if (outdated is null && seen is not null && _beating.IsCompleted)
            (_beating = BeatAsync(seen.Beat, cancellationToken)).Ignore();

        return outdated;
    }

    private static async Task<DatabasePosition?> QueryAsync(
        DbConnection connection,
        bool withTimeline
    )
    {
        var rows = await connection.QueryAsync(
            $"""
            SELECT
                (SELECT (summary::json ->> 'beat')::bigint FROM oml_catalogue WHERE {Heartbeat}),
                (SELECT (summary::json ->> 'ticks')::bigint FROM oml_catalogue WHERE {Heartbeat}),
                {(withTimeline ? "left(pg_walfile_name(pg_current_wal_lsn()), 8)" : "NULL")},
                current_setting('synchronous_standby_names') <> '' AND current_setting('synchronous_commit') NOT IN ('off', 'local'),
                (SELECT coalesce(max(number), 0) FROM oml_federated_device),
                (SELECT summary FROM oml_catalogue WHERE kind = '{CatalogKinds.Database}' AND key = '{DatabaseRollbacks.Key}')
            WHERE NOT pg_is_in_recovery()
            """,
            row => new DatabasePosition(
                row.IsDBNull(0) ? 0 : row.GetInt64(0),
                row.IsDBNull(1) ? null : new DateTimeOffset(row.GetInt64(1), TimeSpan.Zero),
                row.IsDBNull(2) ? null : row.GetString(2),
                row.GetBoolean(3),
                row.GetInt64(4),
                row.IsDBNull(5) ? null : DatabaseRollbacks.Parse(row.GetString(5))
            ),
            CancellationToken.None
        );
        return rows.SingleOrDefault();
    }

    // Only a database that is where the silo last saw it advances, so a late heartbeat cannot hide a rollback.
    // The indexed columns stay unchanged, which keeps the updates from bloating the indexes.
    private Task<int> BeatAsync(long seen, CancellationToken cancellationToken) =>
        database.RunAsync(
            "write a heartbeat",
            seen == 0
                ? $"{Insert} VALUES ('{CatalogKinds.Database}', 'heartbeat', '', 0, @next) ON CONFLICT DO NOTHING"
                : $"UPDATE oml_catalogue SET summary = @next WHERE {Heartbeat} AND (summary::json ->> 'beat')::bigint = @seen",
            cancellationToken,
            ("seen", seen),
            ("next", DatabaseText.Json(new { beat = seen + 1, ticks = time.GetUtcNow().UtcTicks }))
        );

    private async Task RecordAsync(Loss loss, CancellationToken token)
    {
        // The pools reject the work of a suspended silo, and may still point to the lost server.
        await using var source = database.CreateUnpooledSource(settings =>
            settings.ApplicationName = nameof(OrleansMl)
        );
        await using var connection = await source.OpenConnectionAsync(token);

        // Lost devices keep valid tokens for their numbers. The first silo's record stands for all.
        await connection.RunAsync(
            $"""
            SELECT setval(name, greatest(nextval(name), @device)) FROM pg_get_serial_sequence('oml_federated_device', 'number') AS name;
            {Insert} VALUES ('{CatalogKinds.Database}', '{DatabaseRollbacks.Key}', '', @ticks, @summary)
            ON CONFLICT (kind, key) DO UPDATE SET created_ticks = excluded.created_ticks, summary = excluded.summary
            WHERE oml_catalogue.created_ticks = @replaced
            """,
            token,
            ("device", loss.HighestDevice + SkippedDevices),
            ("ticks", loss.Rollback.To.UtcTicks),
            ("summary", JsonSerializer.Serialize(loss.Rollback, ContractsJson.Options)),
            ("replaced", loss.Replaced?.To.UtcTicks ?? 0)
        );
    }

    private sealed record Loss(
        DatabaseRollback Rollback,
        DatabaseRollback? Replaced,
        long HighestDevice
    );
}
