using System.Data.Common;
using System.Text.Json;
using Npgsql;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Operations;
using OrleansMl.Core.Operations;

namespace OrleansMl.Storage.Operations.Failovers;

/// <summary>
/// Compares each probe's <see cref="DatabasePosition"/> with the previous one. Each silo checks its own commits, and the others learn of a
/// loss from its record.
/// </summary>
internal sealed class RollbackDetector(PostgreSqlDatabase database, TimeProvider time)
    : IRollbackDetector
{
    // Covers the devices that registered after the last probe. Sampling scans all numbers, so a far larger gap would slow it.
    private const int SkippedDevices = 10_000;

    private const string Insert =
        "INSERT INTO oml_catalogue (kind, key, status, created_ticks, summary)";

    // Short enough for a request that waits for the replica to get its 503 within 10 s.
    private static readonly TimeSpan StalledAfter = TimeSpan.FromSeconds(5);

    // A silo that failed together with the primary is declared dead only after the promotion.
    private static readonly TimeSpan DeathsAfterPromotion = TimeSpan.FromSeconds(30);

    private readonly Lock _lock = new();
    private readonly DatabasePositionReader _reader = new(database.Tag);
    private readonly CommitLedger _ledger = database.Commits;
    private DatabasePosition? _seen;
    private Loss? _unrecorded;
    private (Loss Loss, long At)? _promotion;
    private volatile DatabaseRollback? _unrecovered;
    private volatile string? _writeProblem;
    private long? _writableSince;
    private bool _wasShutDown;
    private bool _hasSiloDied;
    private volatile Task _beating = Task.CompletedTask;

    public DatabaseRollback? Latest => Volatile.Read(ref _seen)?.Rollback;

    /// <inheritdoc cref="ISiloFence.Outdated"/>
    public string? Outdated =>
        _unrecovered is { IsCertain: true } rollback
            ? $"{rollback.Description} This silo is unavailable until it has dropped the state that the database lacks."
            : null;

    /// <inheritdoc cref="ISiloFence.WriteProblem"/>
    public string? WriteProblem => _writeProblem;

    /// <inheritdoc cref="DatabasePositionReader.ReadAsync"/>
    public Task<DatabasePosition?> ReadAsync(DbConnection connection) =>
        _reader.ReadAsync(connection, _ledger.List());

    /// <summary>Takes note of a position, which is null for a replica. Positions must arrive in the order in which they were read.</summary>
    public void Observe(DatabasePosition? found)
    {
        lock (_lock)
        {
            ObserveWrites(found);
            if (found is null)
                return;

            Compare(_seen ?? found, found);
            Volatile.Write(ref _seen, found);
            _wasShutDown = false;
            _hasSiloDied = false;

            if (found.LacksCommits)
                _ledger.Clear();
            else
                _ledger.Trim(found.Receipts);
        }
    }

    /// <summary>Takes note of a failed probe.</summary>
    public void ObserveFailure(Exception? error)
    {
        lock (_lock)
        {
            _wasShutDown |=
                error is PostgresException { SqlState: PostgresErrorCodes.AdminShutdown };
            _writableSince = null;
            _writeProblem = null;
        }
    }

    public async Task<DatabaseRollback?> UpdateAsync(CancellationToken cancellationToken)
    {
        DatabasePosition? seen;
        Loss? loss;
        DatabaseRollback? unrecovered;
        lock (_lock)
        {
            seen = _seen;
            loss = _unrecorded;
            unrecovered = _unrecovered;
        }

        if (loss is not null)
        {
            await RecordAsync(loss, cancellationToken);
            lock (_lock)
                _unrecorded = null;
        }
        // Not awaited, because a heartbeat that waits for the lost server must not delay the record of its loss.
        else if (Outdated is null && seen is not null && _beating.IsCompleted)
        {
            _beating = BeatAsync(seen.Beat, cancellationToken);
            _beating.Ignore();
        }

        return unrecovered;
    }

    public void NoteDeadSilo()
    {
        lock (_lock)
        {
            _hasSiloDied = true;
            if (_promotion is var (loss, at) && time.GetElapsedTime(at) < DeathsAfterPromotion)
                Report(loss);
        }
    }

    public void NoteRecovery(DatabaseRollback rollback)
    {
        lock (_lock)
        {
            if (_unrecovered == rollback)
                _unrecovered = null;
            _ledger.IsOutdated = Outdated is not null;
        }
    }

    private void ObserveWrites(DatabasePosition? found)
    {
        _ledger.AwaitsReplica = found is { IsSynchronous: true, IsReadOnly: false };
        if (found is not { IsReadOnly: false })
        {
            _writableSince = null;
            _writeProblem = "The database is read-only.";
            return;
        }

        _writableSince ??= time.GetTimestamp();
        var waited = time.GetElapsedTime(Math.Max(_writableSince.Value, _ledger.ConfirmedAt));
        _writeProblem =
            found.IsSynchronous && !_beating.IsCompleted && waited > StalledAfter
                ? "The database confirms no commits, probably because its synchronous replica is unavailable."
                : null;
    }

    private void Compare(DatabasePosition earlier, DatabasePosition found)
    {
        var now = time.GetUtcNow();
        if (found.FindRollbackSince(earlier, now) is { } rollback)
        {
            Report(new(rollback, found.Rollback, earlier.HighestDevice));
        }
        // A primary that shuts down sends its whole log to its replicas first.
        else if (!_wasShutDown && found.FindPromotionSince(earlier, now) is { } possible)
        {
            var loss = new Loss(possible, found.Rollback, earlier.HighestDevice);
            if (_hasSiloDied)
                Report(loss);
            else
                _promotion = (loss, time.GetTimestamp());
        }
    }

    private void Report(Loss loss)
    {
        _promotion = null;
        _unrecorded ??= loss;
        if (loss.Rollback.IsCertain || Outdated is null)
            _unrecovered = loss.Rollback;
        _ledger.IsOutdated = Outdated is not null;
    }

    // Only a database that is where the silo last saw it advances, so a late heartbeat cannot hide a rollback.
    // The indexed columns stay unchanged, which keeps the updates from bloating the indexes.
    private Task<int> BeatAsync(long seen, CancellationToken cancellationToken) =>
        database.RunAsync(
            "write a heartbeat",
            seen == 0
                ? $"{Insert} VALUES ('{CatalogKinds.Database}', 'heartbeat', '', 0, @next) ON CONFLICT DO NOTHING"
                : $"UPDATE oml_catalogue SET summary = @next WHERE {DatabasePositionReader.Heartbeat} AND (summary::json ->> 'beat')::bigint = @seen",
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

        var watch = database.Watch(connection);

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
        watch?.Confirm();
    }

    private sealed record Loss(
        DatabaseRollback Rollback,
        DatabaseRollback? Replaced,
        long HighestDevice
    );
}
