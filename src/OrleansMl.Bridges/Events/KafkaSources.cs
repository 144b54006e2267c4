using System.Globalization;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Events;
using OrleansMl.Core.Operations;
using static System.FormattableString;
using TopicPartition = Confluent.Kafka.TopicPartition;

namespace OrleansMl.Bridges.Events;

/// <summary>
/// Names the source of each Kafka partition, and carries its offset over when the topic's ID changes. A recreated topic has a new ID and
/// restarts at offset 0, but upgrading or downgrading brokers can also change the ID of a topic that keeps its messages (KIP-516).
/// </summary>
internal sealed partial class KafkaSources(
    KafkaRoute route,
    KafkaLink link,
    IConsumerGroups groups,
    IEventLog events,
    ILogger logger
)
{
    private const string NoTopicId = "0000000000000000";

    private readonly Dictionary<int, PartitionLease> _checked = [];

    private string Prefix => $"kafka:{route.KafkaTopic}:";

    public GroupId Of(TopicDescription topic, int partition) =>
        new(
            string.Create(
                CultureInfo.InvariantCulture,
                $"{Prefix}{topic.TopicId?.LeastSignificantBits.Value ?? 0:x16}:{partition}"
            ),
            route.Name
        );

    /// <summary>Skips the messages that were imported under another ID. Returns false while another silo still reads under that ID.</summary>
    public async Task<bool> CatchUpAsync(
        PartitionLease lease,
        int partition,
        TimeSpan leaseExpiry,
        CancellationToken cancellationToken
    )
    {
        if (_checked.GetValueOrDefault(partition) == lease)
            return true;

        var (position, ahead) = await FindSourcesAheadAsync(lease, partition, cancellationToken);
        foreach (var other in ahead)
        {
            var source = new GroupId(other.Topic, other.Group);
            var offset = other.Partitions[0].Position;

            // Without evidence, only gaining or losing an ID is known to be no recreation.
            var isSameLog = await HasSameMessageAsync(
                source,
                partition,
                offset - 1,
                cancellationToken
            ) ?? (position == 0 && other == ahead[0] && (HasNoId(source) || HasNoId(lease.Group)));
            if (!isSameLog)
                continue;

            if (
                await groups.AcquireAsync(source, lease.Member, leaseExpiry, cancellationToken)
                is not [var previous]
            )
                return false;

            offset = (await groups.FetchAsync(previous, 1, cancellationToken)).Position;
            await groups.CommitAsync(lease, new EventCommit(position, offset), cancellationToken);
            await groups.LeaveAsync(source, lease.Member, cancellationToken);
            LogContinued(logger, route.Name, partition, offset);
            return await CatchUpAsync(lease, partition, leaseExpiry, cancellationToken);
        }

        if (position == 0 && ahead.Count > 0)
            LogRecreated(logger, route.Name, partition);
        _checked[partition] = lease;
        return true;
    }

    private bool HasNoId(GroupId source) =>
        source.Topic.StartsWith(Prefix + NoTopicId, StringComparison.Ordinal);

    /// <summary>Returns the source's offset, and the partition's sources with a higher one, newest first.</summary>
    private async Task<(long Position, List<ConsumerGroupSnapshot> Ahead)> FindSourcesAheadAsync(
        PartitionLease lease,
        int partition,
        CancellationToken cancellationToken
    )
    {
        var sources = (await groups.ListAsync(topic: null, cancellationToken))
            .Where(group =>
                group.Group == route.Name
                && group.Topic.StartsWith(Prefix, StringComparison.Ordinal)
                && group.Topic.EndsWith(Invariant($":{partition}"), StringComparison.Ordinal)
            )
            .OrderByDescending(group => group.CreatedAt)
            .ToList();
        var position = sources.Single(own => own.Topic == lease.Group.Topic).Partitions[0].Position;
        return (position, sources.FindAll(other => other.Partitions[0].Position > position));
    }

    /// <summary>Compares the message at an offset with the event that a source made of it. Returns null if that is inconclusive.</summary>
    private async Task<bool?> HasSameMessageAsync(
        GroupId source,
        int partition,
        long offset,
        CancellationToken cancellationToken
    )
    {
        var (isReached, record) = await DedicatedThread.RunAsync(
            () => Read(new TopicPartition(route.KafkaTopic, partition), offset),
            cancellationToken
        );
        if (record is null)
            return isReached ? null : false;

        var (_, _, written, message) = KafkaMessages.ToEvent(
            route,
            source,
            record,
            DateTimeOffset.FromUnixTimeMilliseconds(record.Message.Timestamp.UnixTimestampMs)
        );
        if (await events.FindAsync(route.Topic, message.Id, cancellationToken) is not { } stored)
            return null;

        if (
            message.Key != stored.Message.Key
            || !message.Data.Span.SequenceEqual(stored.Message.Data.Span)
        )
            return false;

        // An equal message that is newer than the event is a repetition in a recreated topic, or its producer's clock is ahead.
        return written <= stored.PublishedAt ? true : null;
    }

    private (bool IsReached, ConsumeResult<byte[]?, byte[]?>? Record) Read(
        TopicPartition partition,
        long offset
    )
    {
        using var consumer = link.CreateConsumer(reportsEnd: true);
        var stored = consumer.QueryWatermarkOffsets(partition, KafkaLink.RequestTimeout);
        if (offset >= stored.High.Value || offset < stored.Low.Value)
            return (offset < stored.High.Value, null);

        consumer.Assign(new TopicPartitionOffset(partition, offset));
        var record = consumer.Consume(KafkaLink.RequestTimeout)
            ?? throw new UnavailableException(
                Invariant(
                    $"Kafka did not return offset {offset} of partition {partition.Partition.Value} of '{route.KafkaTopic}'."
                )
            );
        return (true, record.IsPartitionEOF || record.Offset.Value != offset ? null : record);
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The Kafka topic of bridge {Bridge} has another ID but the same messages. Partition {Partition} continues at offset {Offset}."
    )]
    private static partial void LogContinued(
        ILogger logger,
        string bridge,
        int partition,
        long offset
    );

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The Kafka topic of bridge {Bridge} has another ID, and the last imported message was not found in it. Partition {Partition} is read from its beginning."
    )]
    private static partial void LogRecreated(ILogger logger, string bridge, int partition);
}
