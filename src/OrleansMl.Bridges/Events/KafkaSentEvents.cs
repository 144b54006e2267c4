using Confluent.Kafka;
using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Core.Events;
using OrleansMl.Core.Operations;
using static System.FormattableString;

namespace OrleansMl.Bridges.Events;

/// <summary>Finds the events that reached Kafka although their position was not committed. Kafka deduplicates only the retries of one producer.</summary>
internal sealed partial class KafkaSentEvents(
    KafkaLink link,
    KafkaOptions options,
    TimeProvider time,
    ILogger<KafkaSentEvents> logger
)
{
    private const int MaxMessages = 50_000;
    private const int MinBatches = 32;
    private static readonly TimeSpan ClockSkew = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan MaxDuration = TimeSpan.FromSeconds(15);

    /// <summary>Returns the recent message IDs of the partition that <paramref name="first"/> belongs to.</summary>
    public async Task<HashSet<string>> FindAsync(
        KafkaRoute route,
        LoggedEvent first,
        CancellationToken cancellationToken
    )
    {
        var topic = await link.DescribeAsync(route.KafkaTopic, cancellationToken);
        try
        {
            return await DedicatedThread.RunAsync(
                () => Search(route, first, topic.Partitions.Count, cancellationToken),
                cancellationToken
            );
        }
        catch (KafkaException error)
            when (error.Error.Code
                    is ErrorCode.TopicAuthorizationFailed
                        or ErrorCode.GroupAuthorizationFailed
            )
        {
            LogIncomplete(logger, route.Name, error.Message);
            return [];
        }
    }

    private HashSet<string> Search(
        KafkaRoute route,
        LoggedEvent first,
        int partitions,
        CancellationToken cancellationToken
    )
    {
        using var consumer = link.CreateConsumer(reportsEnd: true);
        var ends = AssignTails(consumer, route, partitions, first.PublishedAt - ClockSkew);
        var prefix = KafkaMessages.MessageIdPrefix(route, first.Partition);
        var started = time.GetTimestamp();

        HashSet<string> ids = [];
        while (ends.Count > 0 && time.GetElapsedTime(started) < MaxDuration)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var record = consumer.Consume(KafkaLink.RequestTimeout)
                ?? throw new UnavailableException(
                    $"Kafka stopped responding while '{route.KafkaTopic}' was searched for previously published events."
                );
            if (
                record.IsPartitionEOF
                || record.Offset + 1 >= ends.GetValueOrDefault(record.Partition)
            )
                ends.Remove(record.Partition);

            if (
                !record.IsPartitionEOF
                && KafkaMessages.Header(record.Message, KafkaMessages.MessageIdHeader) is { } id
                && id.StartsWith(prefix, StringComparison.Ordinal)
            )
                ids.Add(id);
        }

        if (ends.Count > 0)
            LogIncomplete(
                logger,
                route.Name,
                Invariant($"The search took more than {MaxDuration.TotalSeconds} seconds.")
            );
        return ids;
    }

    /// <returns>The end offset of each partition that has messages.</returns>
    private Dictionary<int, long> AssignTails(
        IConsumer<byte[]?, byte[]?> consumer,
        KafkaRoute route,
        int partitions,
        DateTimeOffset since
    )
    {
        var recent = consumer.OffsetsForTimes(
            Enumerable
                .Range(0, partitions)
                .Select(partition => new TopicPartitionTimestamp(
                    route.KafkaTopic,
                    partition,
                    new Timestamp(since)
                )),
            KafkaLink.RequestTimeout
        );

        Dictionary<int, long> ends = [];
        List<TopicPartitionOffset> starts = [];
        var skipped = 0L;
        foreach (var partition in recent)
        {
            var stored = consumer.QueryWatermarkOffsets(
                partition.TopicPartition,
                KafkaLink.RequestTimeout
            );
            var low = stored.Low.Value;
            var high = stored.High.Value;
            if (high <= low)
                continue;

            // The last batches are always read, in case a clock is wrong or the broker has no time index.
            var newer = partition.Offset.IsSpecial ? 0 : high - partition.Offset.Value;
            var wanted = Math.Max(newer, MinBatches * options.BatchSize);
            var count = Math.Max(options.BatchSize, Math.Min(wanted, MaxMessages / partitions));
            skipped += Math.Max(0, newer - count);
            starts.Add(
                new TopicPartitionOffset(partition.TopicPartition, Math.Max(low, high - count))
            );
            ends[partition.Partition] = high;
        }

        if (skipped > 0)
            LogIncomplete(
                logger,
                route.Name,
                Invariant(
                    $"The search reached its size limit and skipped {skipped} of the recent messages."
                )
            );

        consumer.Assign(starts);
        return ends;
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Bridge {Bridge} could not check which events Kafka already has, and may repeat one batch: {Reason}"
    )]
    private static partial void LogIncomplete(ILogger logger, string bridge, string reason);
}
