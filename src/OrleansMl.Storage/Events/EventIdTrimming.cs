using Microsoft.Extensions.Logging;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Events;

/// <summary>Deletes the IDs of removed events. An ID is remembered at least as long as its event is kept.</summary>
internal sealed partial class EventIdTrimming(Database database, ILogger<EventIdTrimming> logger)
{
    private const int MaxDeletions = 10_000;
    private const string IdsOfPartition = "oml_event_id WHERE topic = @topic AND part = @part";

    public Task<int> ForgetExpiredAsync(
        IEnumerable<string> topics,
        long beforeTicks,
        CancellationToken cancellationToken
    ) =>
        database.RunAsync(
            "delete expired event IDs",
            $"DELETE FROM oml_event_id WHERE {database.InJsonArray("topic", "@topics")} AND published_ticks < @before AND position < (SELECT first_position FROM oml_event_partition p WHERE p.topic = oml_event_id.topic AND p.part = oml_event_id.part)",
            cancellationToken,
            ("topics", DatabaseText.Json(topics.ToList())),
            ("before", beforeTicks)
        );

    /// <summary>Returns the position of an ID from a partition's oldest transaction, which spares counting them; null if it has none.</summary>
    public async Task<long?> FindFirstAsync(
        string topic,
        int partition,
        CancellationToken cancellationToken
    ) =>
        (long?)
            await database.ScalarAsync(
                "find the oldest event ID",
                $"SELECT position FROM {IdsOfPartition} ORDER BY published_ticks LIMIT 1",
                cancellationToken,
                ("topic", topic),
                ("part", partition)
            );

    /// <summary>Deletes a partition's IDs before a position, in bounded batches, although they have not expired.</summary>
    public async Task ForgetExcessAsync(
        string topic,
        int partition,
        long kept,
        CancellationToken cancellationToken
    )
    {
        var forgotten = 0L;
        var reached = (Ticks: 0L, Position: -1L);
        while (reached.Position < kept)
        {
            (string, object?)[] rest =
            [
                ("topic", topic),
                ("part", partition),
                ("after", reached.Ticks),
            ];
            var ends = await database.QueryAsync(
                "find event IDs to delete",
                $"""
                SELECT published_ticks, position FROM (
                    SELECT published_ticks, position FROM {IdsOfPartition} AND published_ticks > @after ORDER BY published_ticks LIMIT @max
                ) AS batch
                ORDER BY published_ticks DESC LIMIT 1
                """,
                row => (row.GetInt64(0), row.GetInt64(1)),
                cancellationToken,
                [.. rest, ("max", MaxDeletions)]
            );
            if (ends.Count == 0)
                break;

            // The partition is read again, because another topic of this name may have replaced it.
            reached = ends[0];
            forgotten += await database.RunAsync(
                "delete event IDs",
                $"""
                DELETE FROM {IdsOfPartition} AND published_ticks > @after AND published_ticks <= @until AND position < @kept
                AND position < (SELECT first_position FROM oml_event_partition WHERE topic = @topic AND part = @part)
                """,
                cancellationToken,
                [.. rest, ("until", reached.Ticks), ("kept", kept)]
            );
        }
        if (forgotten > 0)
            LogForgotten(partition, topic, forgotten);
    }

    [LoggerMessage(
        EventId = 4208,
        Level = LogLevel.Warning,
        Message = "Partition {Partition} of topic {Topic} forgot its {Count} oldest event IDs before dedupeHours had passed, and would accept them again. Raise retentionBytes, or lower dedupeHours."
    )]
    private partial void LogForgotten(int partition, string topic, long count);
}
