using System.Data.Common;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Events;
using OrleansMl.Storage.Operations;
using static System.FormattableString;

namespace OrleansMl.Storage.Events;

/// <summary>Checks readers' cursors against the stored events; see <see cref="TopicPosition.Watermark"/>.</summary>
internal static class EventCursors
{
    /// <summary>Returns where a read begins. A cursor moves back over the events that were given its positions again.</summary>
    /// <param name="partitions">Read before this call, so that no event can be appended behind the cursor unchecked.</param>
    public static async Task<long[]> FindStartAsync(
        DbConnection connection,
        string topic,
        TopicPosition from,
        List<TopicPartition> partitions,
        CancellationToken token
    )
    {
        // A plain position past the end waits for future events. One before the start has been trimmed.
        var start = partitions
            .Zip(from.Next, (partition, next) => Math.Max(next, partition.First))
            .ToArray();
        if (from.Watermark is not { } watermark)
            return start;

        start = [.. partitions.Zip(start, (partition, next) => Math.Min(next, partition.Next))];
        var latest = await ReadLatestTimesAsync(connection, topic, start, token);
        foreach (var (partition, _) in latest.Where(each => each.Ticks > watermark))
        {
            var stored = new PartitionEvents(connection, topic, partition);
            var lastRead = await stored.FindLastUntilAsync(start[partition], watermark, token);
            start[partition] = (lastRead + 1) ?? partitions[partition].First;
        }
        return start;
    }

    /// <summary>Turns a position into a cursor.</summary>
    public static async Task<TopicPosition> AddWatermarkAsync(
        DbConnection connection,
        string topic,
        TopicPosition position,
        CancellationToken token
    )
    {
        var latest = await ReadLatestTimesAsync(connection, topic, position.Next, token);
        return position with
        {
            Watermark = latest.Select(each => each.Ticks).DefaultIfEmpty().Max(),
        };
    }

    /// <summary>Returns when the last event before each partition's position was published, in one statement.</summary>
    private static async Task<List<(int Partition, long Ticks)>> ReadLatestTimesAsync(
        DbConnection connection,
        string topic,
        IReadOnlyList<long> positions,
        CancellationToken token
    )
    {
        var selects = positions.Select(
            (_, i) =>
                EventTables.Select(
                    Invariant($"WHERE part = {i} AND first < @p{i} ORDER BY first DESC LIMIT 1")
                )
        );
        var candidates = await connection.QueryAsync(
            string.Join(" UNION ALL ", selects),
            row =>
                EventTables.ReadHeads(row).Last(head => head.Position < positions[head.Partition]),
            token,
            [
                .. EventTables.Bind(topic),
                .. positions.Select(
                    (string, object?) (position, i) => (Invariant($"p{i}"), position)
                ),
            ]
        );
        return
        [
            .. candidates.GroupBy(
                head => head.Partition,
                (partition, heads) => (partition, heads.MaxBy(head => head.Position).Ticks)
            ),
        ];
    }
}
