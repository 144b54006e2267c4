using System.Data.Common;
using System.Globalization;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Events;

/// <summary>Deletes events and IDs past a topic's retention, in bounded batches.</summary>
internal sealed class EventTrimming(Database database, EventIdTrimming ids, TimeProvider time)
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

        var total = 0L;
        List<(string Topic, int Partition, long Kept)> excessIds = [];
        foreach (var found in await ListPartitionsAsync(topics.ToDictionary(), cancellationToken))
        {
            var usage = await TrimEventsAsync(found, cancellationToken);
            total += usage.First - found.Usage.First;
            if (usage.HasTooManyIds)
                excessIds.Add((found.Topic, found.Number, usage.FirstFittingId));
        }

        foreach (var alike in topics.ToLookup(topic => topic.Spec.DedupeHours, topic => topic.Name))
        {
            if (alike.Key > 0)
                await ids.ForgetExpiredAsync(alike, TicksBefore(alike.Key), cancellationToken);
        }
        foreach (var (topic, partition, kept) in excessIds)
            await ids.ForgetExcessAsync(topic, partition, kept, cancellationToken);
        return total;
    }

    /// <summary>Lists the partitions that ever had events, in one statement and without locks.</summary>
    private async Task<IEnumerable<Partition>> ListPartitionsAsync(
        Dictionary<string, TopicSpec> specs,
        CancellationToken cancellationToken
    )
    {
        var partitions = await database.QueryAsync(
            "find events to trim",
            """
            SELECT p.topic, p.part, p.first_position, p.next_position, p.bytes,
                p.first_position < coalesce((SELECT min(c.position) FROM oml_event_cursor c WHERE c.topic = p.topic AND c.part = p.part), p.next_position),
                (
                    SELECT e.published_ticks FROM oml_event e
                    WHERE e.topic = p.topic AND e.part = p.part AND e.position >= p.first_position AND e.position < p.first_position + @max
                    ORDER BY e.position LIMIT 1
                )
            FROM oml_event_partition p
            WHERE p.next_position > 0
            ORDER BY p.topic, p.part
            """,
            row =>
                specs.TryGetValue(row.GetString(0), out var spec)
                    ? new Partition(
                        row.GetString(0),
                        row.GetInt32(1),
                        new(spec, FirstId: 0, row.GetInt64(2), row.GetInt64(3), row.GetInt64(4)),
                        HasConsumed: row.GetBoolean(5),
                        // Erased events leave a gap, which is trimmed whatever its age.
                        OldestTicks: row.IsDBNull(6) ? 0 : row.GetInt64(6)
                    )
                    : null,
            cancellationToken,
            ("max", (long)MaxDeletions)
        );
        return partitions.OfType<Partition>();
    }

    /// <returns>The partition's usage, whose first position has advanced by the removed events.</returns>
    private async Task<PartitionUsage> TrimEventsAsync(
        Partition partition,
        CancellationToken cancellationToken
    )
    {
        // Most partitions would fit even with every ID that they ever had, and need no further statement.
        var usage = partition.Usage;
        if (usage.HasTooManyEvents || usage.HasTooManyIds)
        {
            var first = await ids.FindFirstAsync(
                partition.Topic,
                partition.Number,
                cancellationToken
            );
            usage = usage with { FirstId = first ?? usage.First };
        }

        var isExpired = partition.OldestTicks < TicksBefore(usage.Spec.RetentionHours);
        var isDue = partition.HasConsumed && (isExpired || usage.HasTooManyEvents);
        while (isDue)
        {
            var trimmed = await TrimAsync(
                partition.Topic,
                usage,
                partition.Number,
                cancellationToken
            );
            usage = usage with { First = usage.First + trimmed };
            isDue = trimmed == MaxDeletions;
        }
        return usage;
    }

    private Task<long> TrimAsync(
        string topic,
        PartitionUsage usage,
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
                    consumed is null
                        ? next
                        : Convert.ToInt64(consumed, CultureInfo.InvariantCulture),
                    first + MaxDeletions
                );
                var kept = await FirstKeptAsync(
                    connection,
                    topic,
                    partition,
                    usage with
                    {
                        First = first,
                        Next = next,
                        PayloadBytes = bytes,
                    },
                    max,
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
        int partition,
        PartitionUsage usage,
        long most,
        CancellationToken token
    )
    {
        var before = TicksBefore(usage.Spec.RetentionHours);
        var events = await connection.QueryAsync(
            "SELECT position, published_ticks, length(payload) FROM oml_event WHERE topic = @topic AND part = @part AND position >= @first AND position < @most ORDER BY position",
            row =>
                (
                    Position: row.GetInt64(0),
                    Ticks: row.GetInt64(1),
                    Bytes: Convert.ToInt64(row.GetValue(2), CultureInfo.InvariantCulture)
                ),
            token,
            ("topic", topic),
            ("part", partition),
            ("first", usage.First),
            ("most", most)
        );
        // Erased events leave a gap, which can be longer than the range.
        if (events.Count == 0)
            return most;

        foreach (var e in events)
        {
            if (e.Ticks >= before && !usage.HasTooManyEvents)
                break;
            usage = usage with
            {
                First = e.Position + 1,
                PayloadBytes = usage.PayloadBytes - e.Bytes,
            };
        }
        return usage.First;
    }

    private static async Task<long> DeleteAsync(
        DbConnection connection,
        string topic,
        int partition,
        (long First, long Kept) range,
        CancellationToken token
    )
    {
        (string, object?)[] where =
        [
            ("topic", topic),
            ("part", partition),
            ("first", range.First),
            ("kept", range.Kept),
        ];
        var bytes = Convert.ToInt64(
            await connection.ScalarAsync(
                "SELECT coalesce(sum(length(payload)), 0) FROM oml_event WHERE topic = @topic AND part = @part AND position >= @first AND position < @kept",
                token,
                where
            ),
            CultureInfo.InvariantCulture
        );
        await connection.RunAsync(
            "DELETE FROM oml_event WHERE topic = @topic AND part = @part AND position >= @first AND position < @kept",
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

    private long TicksBefore(double hours) =>
        (time.GetUtcNow() - TimeSpan.FromHours(hours)).UtcTicks;

    private sealed record Partition(
        string Topic,
        int Number,
        PartitionUsage Usage,
        bool HasConsumed,
        long OldestTicks
    );
}
