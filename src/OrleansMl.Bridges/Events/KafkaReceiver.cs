using Confluent.Kafka;
using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Events;
using OrleansMl.Core.Operations;
using static System.FormattableString;
using TopicPartition = Confluent.Kafka.TopicPartition;

namespace OrleansMl.Bridges.Events;

/// <summary>
/// Copies a Kafka topic into a topic. Each Kafka partition is a source with its own lease, and its offset is committed in the same
/// transaction as its events. Kafka's consumer groups are not used, because their offsets could not be part of that transaction.
/// </summary>
internal sealed partial class KafkaReceiver(
    KafkaRoute route,
    string member,
    KafkaLink link,
    KafkaOptions options,
    IConsumerGroups groups,
    IEventLog eventLog,
    TimeProvider time,
    ILogger logger
) : IBridgeReceiver
{
    private const int MaxBatchBytes = 8 << 20;
    private static readonly TimeSpan LeaseExpiry = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RenewalPeriod = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(50);

    private readonly BridgeInbox _inbox = new(route.Topic, groups, logger);
    private readonly KafkaSources _sources = new(route, link, groups, eventLog, logger);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                var cursors = await LeaseAsync(cancellationToken);
                if (cursors.Count > 0)
                    await ConsumeAsync(cursors, cancellationToken);
                else
                    await Task.Delay(RenewalPeriod, time, cancellationToken);
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                return;
            }
            catch (Exception error)
            {
                LogFailed(logger, error, route.Name, RenewalPeriod);
                await Task.Delay(RenewalPeriod, time, cancellationToken)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    /// <summary>Acquires or renews leases, retries their dead letters, and returns their committed offsets by Kafka partition.</summary>
    private async Task<Dictionary<int, Cursor>> LeaseAsync(CancellationToken cancellationToken)
    {
        var topic = await link.DescribeAsync(route.KafkaTopic, cancellationToken);
        await eventLog.EnsureTopicAsync(route.Topic, TopicSpec.Default, cancellationToken);

        Dictionary<int, Cursor> cursors = [];
        for (var partition = 0; partition < topic.Partitions.Count; partition++)
        {
            var source = _sources.Of(topic, partition);
            await groups.EnsureSourceAsync(source, cancellationToken);
            if (
                await groups.AcquireAsync(source, member, LeaseExpiry, cancellationToken)
                    is not [var lease]
                || !await _sources.CatchUpAsync(lease, partition, LeaseExpiry, cancellationToken)
            )
                continue;

            var batch = await groups.FetchAsync(lease, options.BatchSize, cancellationToken);
            foreach (var letter in batch.Retried)
                await _inbox.RetryAsync(lease, batch.Position, letter, cancellationToken);
            cursors[partition] = new Cursor(lease, batch.Position);
        }
        return cursors;
    }

    /// <summary>Copies messages until the leases change. The consumer ends with any failure, because it has read past the committed offsets.</summary>
    private async Task ConsumeAsync(
        Dictionary<int, Cursor> cursors,
        CancellationToken cancellationToken
    )
    {
        using var consumer = link.CreateConsumer(reportsEnd: false);
        consumer.Assign(
            await DedicatedThread.RunAsync(
                () => cursors.Select(pair => FindStart(consumer, pair.Key, pair.Value)).ToList(),
                cancellationToken
            )
        );

        do
        {
            var renewed = time.GetTimestamp();
            while (time.GetElapsedTime(renewed) < RenewalPeriod)
            {
                if (!await CopyBatchAsync(consumer, cursors, cancellationToken))
                    await Task.Delay(PollPeriod, time, cancellationToken);
            }
        } while (
            cursors.Values.ToHashSet().SetEquals((await LeaseAsync(cancellationToken)).Values)
        );
    }

    private TopicPartitionOffset FindStart(
        IConsumer<byte[]?, byte[]?> consumer,
        int number,
        Cursor cursor
    )
    {
        var partition = new TopicPartition(route.KafkaTopic, number);
        if (cursor.Offset == 0)
            return new(partition, Offset.Beginning);

        var stored = consumer.QueryWatermarkOffsets(partition, KafkaLink.RequestTimeout);
        if (cursor.Offset > stored.High.Value)
            throw new ConflictException(
                Invariant(
                    $"Partition {number} of Kafka topic '{route.KafkaTopic}' ends at offset {stored.High.Value}, but the bridge has read up to {cursor.Offset}. If the partition was truncated, rename the bridge to read the topic from its beginning."
                )
            );
        if (cursor.Offset < stored.Low.Value)
            LogExpired(logger, route.Name, cursor.Offset, stored.Low.Value - 1, number);
        return new(partition, Math.Max(cursor.Offset, stored.Low.Value));
    }

    private async Task<bool> CopyBatchAsync(
        IConsumer<byte[]?, byte[]?> consumer,
        Dictionary<int, Cursor> cursors,
        CancellationToken cancellationToken
    )
    {
        List<ConsumeResult<byte[]?, byte[]?>> records = [];
        var bytes = 0L;
        while (
            records.Count < options.BatchSize
            && bytes < MaxBatchBytes
            && consumer.Consume(TimeSpan.Zero) is { } record
        )
        {
            records.Add(record);
            bytes += record.Message.Value?.Length ?? 0;
        }

        foreach (var partition in records.GroupBy(record => record.Partition.Value))
        {
            var (lease, offset) = cursors[partition.Key];
            var events = partition
                .Select(record =>
                    KafkaMessages.ToEvent(route, lease.Group, record, time.GetUtcNow())
                )
                .ToList();
            await _inbox.CommitAsync(lease, offset, events, cancellationToken);
            cursors[partition.Key] = new Cursor(lease, events[^1].Position + 1);
        }
        return records.Count > 0;
    }

    [LoggerMessage(
        Level = LogLevel.Error,
        Message = "Bridge {Bridge} missed offsets {First} to {Last} of partition {Partition}, because Kafka deleted them before they were read."
    )]
    private static partial void LogExpired(
        ILogger logger,
        string bridge,
        long first,
        long last,
        int partition
    );

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Bridge {Bridge} cannot receive messages; retrying in {Pause}."
    )]
    private static partial void LogFailed(
        ILogger logger,
        Exception error,
        string bridge,
        TimeSpan pause
    );

    private sealed record Cursor(PartitionLease Lease, long Offset);
}
