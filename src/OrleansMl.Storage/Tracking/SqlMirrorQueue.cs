using OrleansMl.Core.Tracking.Mirroring;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Tracking;

/// <summary>Reads the queue that the triggers of migration 0054 fill.</summary>
internal sealed class SqlMirrorQueue(Database database, TimeProvider time) : IMirrorQueue
{
    private const string Action = "update the queue of runs to copy";

    public async Task<IReadOnlyList<MirrorChange>> ListAsync(
        int limit,
        CancellationToken cancellationToken
    ) =>
        await database.QueryAsync(
            "read the queue of runs to copy",
            "SELECT kind, key, revision FROM oml_mirror_queue WHERE claimed_until_ticks <= @now ORDER BY created_ticks DESC LIMIT @limit",
            row => new MirrorChange(row.GetString(0), row.GetString(1), row.GetInt64(2)),
            cancellationToken,
            ("now", time.GetUtcNow().UtcTicks),
            ("limit", limit)
        );

    // Requiring the listed revision keeps a stale list from claiming a later entry, whose revisions count from 1 again.
    public async Task<bool> ClaimAsync(
        MirrorChange change,
        TimeSpan duration,
        CancellationToken cancellationToken
    ) =>
        await database.RunAsync(
            Action,
            "UPDATE oml_mirror_queue SET claimed_until_ticks = @until WHERE kind = @kind AND key = @key AND revision >= @revision AND claimed_until_ticks <= @now",
            cancellationToken,
            ("kind", change.Kind),
            ("key", change.Key),
            ("revision", change.Revision),
            ("now", time.GetUtcNow().UtcTicks),
            ("until", (time.GetUtcNow() + duration).UtcTicks)
        ) > 0;

    public async Task CompleteAsync(MirrorChange change, CancellationToken cancellationToken)
    {
        var removed = await database.RunAsync(
            Action,
            "DELETE FROM oml_mirror_queue WHERE kind = @kind AND key = @key AND revision = @revision",
            cancellationToken,
            ("kind", change.Kind),
            ("key", change.Key),
            ("revision", change.Revision)
        );
        if (removed > 0)
            return;

        await database.RunAsync(
            Action,
            "UPDATE oml_mirror_queue SET claimed_until_ticks = 0 WHERE kind = @kind AND key = @key",
            cancellationToken,
            ("kind", change.Kind),
            ("key", change.Key)
        );
    }
}
