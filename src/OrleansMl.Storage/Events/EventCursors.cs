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
            var lastRead = await connection.QueryAsync(
                "SELECT position FROM oml_event WHERE topic = @topic AND part = @part AND position < @position AND published_ticks <= @ticks ORDER BY position DESC LIMIT 1",
                row => row.GetInt64(0) + 1,
                token,
                ("topic", topic),
                ("part", partition),
                ("position", start[partition]),
                ("ticks", watermark)
            );
            start[partition] = lastRead.FirstOrDefault(partitions[partition].First);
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
    private static Task<List<(int Partition, long Ticks)>> ReadLatestTimesAsync(
        DbConnection connection,
        string topic,
        IReadOnlyList<long> positions,
        CancellationToken token
    ) =>
        connection.QueryAsync(
            string.Join(
                " UNION ALL ",
                positions.Select(
                    (_, i) =>
                        Invariant(
                            $"SELECT * FROM (SELECT part, published_ticks FROM oml_event WHERE topic = @topic AND part = {i} AND position < @p{i} ORDER BY position DESC LIMIT 1) AS last{i}"
                        )
                )
            ),
            row => (row.GetInt32(0), row.GetInt64(1)),
            token,
            [
                ("topic", topic),
                .. positions.Select(
                    (string, object?) (position, i) => (Invariant($"p{i}"), position)
                ),
            ]
        );
}
