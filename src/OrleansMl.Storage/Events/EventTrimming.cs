using System.Data.Common;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Events;

/// <summary>Deletes events and IDs past a topic's retention, in bounded batches.</summary>
internal sealed class EventTrimming(Database database, TimeProvider time)
{
    // Bounds how long a transaction holds the partition lock and blocks publishers.
    private const int MaxDeletions = 2_000;

    public async Task<long> TrimAsync(CancellationToken cancellationToken)
    {
        var topics = await database.QueryAsync(
            "read topics",
            "SELECT topic, spec FROM oml_topic WHERE topic NOT LIKE '~%'",
            row => (Name: row.GetString(0), Spec: DatabaseText.Parse<TopicSpec>(row.GetString(1))),
            cancellationToken
        );
        if (topics.Count == 0)
            return 0;

        var specs = topics.ToDictionary();
        var total = 0L;
        foreach (var (topic, partition) in await FindDueAsync(specs, cancellationToken))
        {
            long trimmed;
            do
            {
                trimmed = await TrimAsync(topic, specs[topic], partition, cancellationToken);
                total += trimmed;
            } while (trimmed == MaxDeletions);
        }

        foreach (var alike in topics.ToLookup(topic => topic.Spec.DedupeHours, topic => topic.Name))
        {
            if (alike.Key > 0)
                await ForgetAsync(alike, alike.Key, cancellationToken);
        }
        return total;
    }

    /// <summary>Finds the partitions that have something to trim, in one statement and without locks.</summary>
    private async Task<IEnumerable<(string Topic, int Partition)>> FindDueAsync(
        Dictionary<string, TopicSpec> specs,
        CancellationToken cancellationToken
    )
    {
        var consumed = await database.QueryAsync(
            "find events to trim",
            """
            SELECT p.topic, p.part, p.bytes, (
                SELECT e.published_ticks FROM oml_event e
                WHERE e.topic = p.topic AND e.part = p.part AND e.position >= p.first_position AND e.position < p.first_position + @max
                ORDER BY e.position LIMIT 1
            )
            FROM oml_event_partition p
            WHERE p.first_position < coalesce((SELECT min(c.position) FROM oml_event_cursor c WHERE c.topic = p.topic AND c.part = p.part), p.next_position)
            ORDER BY p.topic, p.part
            """,
            row =>
                (
                    Topic: row.GetString(0),
                    Partition: row.GetInt32(1),
                    Bytes: row.GetInt64(2),
                    // Erased events leave a gap, which is trimmed whatever its age.
                    OldestTicks: row.IsDBNull(3) ? 0 : row.GetInt64(3)
                ),
            cancellationToken,
            ("max", (long)MaxDeletions)
        );
        return consumed
            .Where(each =>
                specs.TryGetValue(each.Topic, out var spec)
                && (
                    each.OldestTicks < TicksBefore(spec.RetentionHours)
                    || ExcessOf(each.Bytes, spec) > 0
                )
            )
            .Select(each => (each.Topic, each.Partition));
    }

    private Task<long> TrimAsync(
        string topic,
        TopicSpec spec,
        int partition,
        CancellationToken cancellationToken
    ) =>
        database.TransactAsync(
            "trim a topic",
            async (connection, token) =>
            {
                // The lock keeps new groups from starting at events about to be deleted, and keeps the byte total consistent.
                var rows = await connection.QueryAsync(
                    database.LockRow(
                        "SELECT first_position, next_position, bytes FROM oml_event_partition WHERE topic = @topic AND part = @part"
                    ),
                    row => (First: row.GetInt64(0), Next: row.GetInt64(1), Bytes: row.GetInt64(2)),
                    token,
                    ("topic", topic),
                    ("part", partition)
                );
                if (rows.Count == 0)
                    return 0;
                var (first, next, bytes) = rows[0];
                var consumed = await connection.ScalarAsync(
                    "SELECT min(position) FROM oml_event_cursor WHERE topic = @topic AND part = @part",
                    token,
                    ("topic", topic),
                    ("part", partition)
                );
                var max = Math.Min(
                    consumed is null ? next : Convert.ToInt64(consumed),
                    first + MaxDeletions
                );
                var kept = await FirstKeptAsync(
                    connection,
                    topic,
                    spec,
                    partition,
                    (first, max, bytes),
                    token
                );
                return kept <= first
                    ? 0
                    : await DeleteAsync(connection, topic, partition, (first, kept), token);
            },
            cancellationToken
        );

    // Finds the oldest event within both the age and size limits.
    private async Task<long> FirstKeptAsync(
        DbConnection connection,
        string topic,
        TopicSpec spec,
        int partition,
        (long First, long Most, long Bytes) range,
        CancellationToken token
    )
    {
        var before = TicksBefore(spec.RetentionHours);
        var excess = ExcessOf(range.Bytes, spec);
        var kept = range.First;
        var events = await connection.QueryAsync(
            "SELECT position, published_ticks, length(payload) FROM oml_event WHERE topic = @topic AND part = @part AND position >= @first AND position < @most ORDER BY position",
            row =>
                (
                    Position: row.GetInt64(0),
                    Ticks: row.GetInt64(1),
                    Bytes: Convert.ToInt64(row.GetValue(2))
                ),
            token,
            ("topic", topic),
            ("part", partition),
            ("first", range.First),
            ("most", range.Most)
        );
        // Erased events leave a gap, which can be longer than the range.
        if (events.Count == 0)
            return range.Most;

        foreach (var e in events)
        {
            if (e.Ticks >= before && excess <= 0)
                break;
            excess -= e.Bytes;
            kept = e.Position + 1;
        }
        return kept;
    }

    private static async Task<long> DeleteAsync(
        DbConnection connection,
        string topic,
        int partition,
        (long First, long Kept) range,
        CancellationToken token
    )
    {
        (string, object?)[] where = [("topic", topic), ("part", partition), ("kept", range.Kept)];
        var bytes = Convert.ToInt64(
            await connection.ScalarAsync(
                "SELECT coalesce(sum(length(payload)), 0) FROM oml_event WHERE topic = @topic AND part = @part AND position < @kept",
                token,
                where
            )
        );
        await connection.RunAsync(
            "DELETE FROM oml_event WHERE topic = @topic AND part = @part AND position < @kept",
            token,
            where
        );
        await connection.RunAsync(
            "UPDATE oml_event_partition SET first_position = @kept, bytes = bytes - @bytes WHERE topic = @topic AND part = @part",
            token,
            [.. where, ("bytes", bytes)]
        );
        return range.Kept - range.First;
    }

    // An id is remembered at least as long as its event is kept.
    private Task<int> ForgetAsync(
        IEnumerable<string> topics,
        double dedupeHours,
        CancellationToken cancellationToken
    ) =>
        database.RunAsync(
            "delete expired event IDs",
            $"DELETE FROM oml_event_id WHERE {database.InJsonArray("topic", "@topics")} AND published_ticks < @before AND position < (SELECT first_position FROM oml_event_partition p WHERE p.topic = oml_event_id.topic AND p.part = oml_event_id.part)",
            cancellationToken,
            ("topics", DatabaseText.Json(topics.ToList())),
            ("before", TicksBefore(dedupeHours))
        );

    private long TicksBefore(double hours) =>
        (time.GetUtcNow() - TimeSpan.FromHours(hours)).UtcTicks;

    private static long ExcessOf(long partitionBytes, TopicSpec spec) =>
        partitionBytes - spec.RetentionBytes / spec.Partitions;
}
