using System.Data.Common;
using OrleansMl.Contracts;
using OrleansMl.Core.Events;
using OrleansMl.Storage.Operations;
using static System.FormattableString;

namespace OrleansMl.Storage.Events;

/// <summary>Writes the dead letters of a commit, within its transaction.</summary>
internal static class DeadLetterRows
{
    // A missing dead letter was discarded or resolved by an earlier commit, so this whole commit is rejected.
    public static async Task ResolveRetriedAsync(
        DbConnection connection,
        PartitionLease lease,
        EventCommit commit,
        long from,
        CancellationToken token
    )
    {
        var done = await connection.RunManyAsync(
            "DELETE FROM oml_event_dead WHERE topic = @topic AND grp = @grp AND part = @part AND position = @position AND retrying = @yes",
            [
                .. commit.Retried.Select(
                    (string, object?)[] (position) =>
                        [
                            .. GroupRows.Key(lease.Group),
                            ("part", lease.Partition),
                            ("position", position),
                            ("yes", true),
                        ]
                ),
            ],
            token
        );
        var failedAgain = commit.Dead.Where(dead => dead.Event.Position < from).ToList();
        var failed = await connection.RunManyAsync(
            "UPDATE oml_event_dead SET retrying = @no, tries = @tries, error = @error WHERE topic = @topic AND grp = @grp AND part = @part AND position = @position AND retrying = @yes",
            [
                .. failedAgain.Select(
                    (string, object?)[] (dead) =>
                        [
                            .. GroupRows.Key(lease.Group),
                            ("part", lease.Partition),
                            ("position", dead.Event.Position),
                            ("tries", dead.Tries),
                            ("error", DatabaseText.Fit(dead.Error, GroupRows.MaxErrorLength)),
                            ("yes", true),
                            ("no", false),
                        ]
                ),
            ],
            token
        );
        if (done != commit.Retried.Count || failed != failedAgain.Count)
            throw new StaleAttemptException(
                Invariant(
                    $"The commit for partition {lease.Partition} of group '{lease.Group}' was rejected. It reports a retry of a failed event, but that event is no longer waiting to be retried. Fetch the group's events again."
                )
            );
    }

    public static async Task InsertAsync(
        DbConnection connection,
        PartitionLease lease,
        EventCommit commit,
        long from,
        DateTimeOffset now,
        CancellationToken token
    )
    {
        await connection.RunManyAsync(
            "INSERT INTO oml_event_dead (topic, grp, part, position, event_id, event_key, event_type, payload, is_json, published_ticks, tries, error, dead_ticks, retrying) VALUES (@topic, @grp, @part, @position, @id, @key, @type, @payload, @json, @ticks, @tries, @error, @dead, @no) ON CONFLICT (topic, grp, part, position) DO UPDATE SET tries = excluded.tries, error = excluded.error, dead_ticks = excluded.dead_ticks, retrying = excluded.retrying",
            [
                .. commit
                    .Dead.Where(dead => dead.Event.Position >= from)
                    .Select(
                        (string, object?)[] (dead) =>
                            EventRows.Values(
                                dead.Event,
                                [
                                    .. GroupRows.Key(lease.Group),
                                    ("tries", dead.Tries),
                                    (
                                        "error",
                                        DatabaseText.Fit(dead.Error, GroupRows.MaxErrorLength)
                                    ),
                                    ("dead", now.UtcTicks),
                                    ("no", false),
                                ]
                            )
                    ),
            ],
            token
        );
    }
}
