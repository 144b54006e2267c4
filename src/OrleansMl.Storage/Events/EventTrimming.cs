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
            $"""
            SELECT p.topic, p.part, p.first_position, p.next_position, p.bytes,
                p.first_position < coalesce((SELECT min(c.position) FROM oml_event_cursor c WHERE c.topic = p.topic AND c.part = p.part), p.next_position),
                (
                    SELECT b.min_time FROM oml_block b
                    WHERE b.stream = '{EventBlocks.StreamPrefix}' || p.topic AND b.part = p.part AND b.first >= p.first_position AND b.first < p.first_position + @max
                    ORDER BY b.first LIMIT 1
                ),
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
                        OldestTicks: Enumerable.Min([row[6] as long?, row[7] as long?]) ?? 0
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
                var stored = new PartitionEvents(connection, topic, partition);
                var kept = FindKept(
                    usage with
                    {
                        First = first,
                        Next = next,
                        PayloadBytes = bytes,
                    },
                    await stored.ReadHeadsAsync(first, max, MaxDeletions, token),
                    max
                );
                if (kept.First <= first)
                    return 0;

                await stored.RemoveAsync(database, first, kept.First, token);
                await connection.RunAsync(
                    "UPDATE oml_event_partition SET first_position = @kept, bytes = @bytes WHERE topic = @topic AND part = @part",
                    token,
                    ("topic", topic),
                    ("part", partition),
                    ("kept", kept.First),
                    ("bytes", kept.PayloadBytes)
                );
                return kept.First - first;
            },
            cancellationToken
        );

    /// <summary>Returns the usage without those of the oldest events that exceed the age or size limit.</summary>
    /// <param name="end">The end of the range that may be removed.</param>
    private PartitionUsage FindKept(PartitionUsage usage, List<EventHead> oldest, long end)
    {
        var before = TicksBefore(usage.Spec.RetentionHours);
        foreach (var head in oldest)
        {
            if (head.Ticks >= before && !usage.HasTooManyEvents)
                return usage;
            usage = usage with
            {
                First = head.Position + 1,
                PayloadBytes = usage.PayloadBytes - head.Bytes,
            };
        }

        // The rest of the range is a gap that erased events left.
        return usage with
        {
            First = end,
        };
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
