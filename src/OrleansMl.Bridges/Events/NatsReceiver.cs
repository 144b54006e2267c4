using Microsoft.Extensions.Logging;
using NATS.Client.Core;
using NATS.Client.JetStream;
using NATS.Client.JetStream.Models;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Events;
using static System.FormattableString;

namespace OrleansMl.Bridges.Events;

/// <summary>
/// Copies JetStream messages to a topic, on the silo that holds the bridge's lease. Stores the events and the stream sequence in one
/// transaction guarded by the fencing token, then acknowledges. Redeliveries are skipped by sequence number.
/// </summary>
internal sealed partial class NatsReceiver(
    NatsRoute route,
    string member,
    NatsLink link,
    NatsOptions options,
    IConsumerGroups groups,
    IEventPublisher publisher,
    TimeProvider time,
    ILogger logger
) : IBridgeReceiver
{
    private static readonly TimeSpan Lease = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Turn = TimeSpan.FromSeconds(2);

    private readonly BridgeInbox _inbox = new(route.Topic, groups, logger);

    // JetStream's sequence number of the last delivery that was stored or waited for.
    private long _delivery = -1;
    private long? _waitsSince;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                if (!await ProcessBatchAsync(cancellationToken))
                    await Task.Delay(Turn, time, cancellationToken);
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                return;
            }
            catch (Exception e)
            {
                // The broker or database is unavailable, the lease was lost, or the topic is full or rejected a message. Messages stay in the
                // stream.
                LogFailed(logger, e, route.Name, Turn);
                await Task.Delay(Turn, time, cancellationToken)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    // Processes one batch. Returns false if another silo holds the lease or redeliveries are pending.
    private async Task<bool> ProcessBatchAsync(CancellationToken cancellationToken)
    {
        var stream = await link.JetStream.GetStreamAsync(
            route.Stream,
            cancellationToken: cancellationToken
        );
        // A recreated stream restarts its sequence numbers, so treat it as a new source.
        var made = stream.Info.Created.ToUnixTimeMilliseconds();
        var source = new GroupId(Invariant($"nats:{route.Stream}:{made}"), route.Name);
        await groups.EnsureSourceAsync(source, cancellationToken);
        var leases = await groups.AcquireAsync(source, member, Lease, cancellationToken);
        if (leases is not [var lease])
            return false;
        var consumer = await stream.CreateOrUpdateConsumerAsync(
            new ConsumerConfig($"orleansml-{route.Name}".Replace('.', '_'))
            {
                AckPolicy = ConsumerConfigAckPolicy.Explicit,
                AckWait = TimeSpan.FromSeconds(options.AckWaitSeconds),
                MaxAckPending = options.BatchSize,
                FilterSubject = route.Subject,
            },
            cancellationToken
        );
        var delivery = (long)consumer.Info.Delivered.ConsumerSeq;
        if (delivery != _delivery)
        {
            _delivery = delivery;
            _waitsSince = consumer.Info.NumAckPending > 0 ? time.GetTimestamp() : null;
        }
        // Wait for redelivery of messages that were held by the previous silo, rejected or lost in transit, so newer ones cannot overtake
        // them. Each iteration renews the lease, which may be shorter than this wait.
        if (
            _waitsSince is { } since
            && time.GetElapsedTime(since) <= TimeSpan.FromSeconds(options.AckWaitSeconds + 1)
        )
            return false;
        var batch = await groups.FetchAsync(lease, 1, cancellationToken);
        foreach (var letter in batch.Retried)
            await _inbox.RetryAsync(lease, batch.Position, letter, cancellationToken);
        await ReceiveAsync(consumer, lease, made, batch.Position, cancellationToken);
        return true;
    }

    private async Task ReceiveAsync(
        INatsJSConsumer consumer,
        PartitionLease lease,
        long made,
        long position,
        CancellationToken cancellationToken
    )
    {
        var messages = new List<INatsJSMsg<byte[]>>();
        await foreach (
            var message in consumer.FetchAsync<byte[]>(
                new NatsJSFetchOpts { MaxMsgs = options.BatchSize, Expires = Turn },
                cancellationToken: cancellationToken
            )
        )
            messages.Add(message);
        if (messages.Count == 0)
            return;
        var delivery = messages.Max(message => (long)message.Metadata!.Value.Sequence.Consumer);
        if (delivery != _delivery + messages.Count)
            throw new UnavailableException(
                Invariant(
                    $"Stream {route.Stream} sent the messages numbered {_delivery + 1} to {delivery}, but only {messages.Count} of them arrived. The others were lost in transit."
                )
            );
        messages.Sort((a, b) => Sequence(a).CompareTo(Sequence(b)));
        var fresh = messages.Where(message => Sequence(message) >= position).ToList();
        if (fresh.Count > 0)
        {
            await publisher.EnsureTopicAsync(route.Topic, TopicSpec.Default, cancellationToken);
            await _inbox.CommitAsync(
                lease,
                position,
                [.. fresh.Select(message => Event(message, made))],
                cancellationToken
            );
        }
        _delivery = delivery;
        foreach (var message in messages)
            await message.AckAsync(cancellationToken: cancellationToken);
    }

    private static long Sequence(INatsJSMsg<byte[]> message) =>
        (long)message.Metadata!.Value.Sequence.Stream;

    private LoggedEvent Event(INatsJSMsg<byte[]> message, long made) =>
        new(0, Sequence(message), message.Metadata!.Value.Timestamp, Message(message, made));

    private EventMessage Message(INatsJSMsg<byte[]> message, long made)
    {
        var data = message.Data ?? [];
        var id = ForwardedId(message)
            ?? Header(message, NatsForwarder.IdHeader)
            ?? Invariant($"{message.Metadata!.Value.Stream}:{made}:{Sequence(message)}");
        return new EventMessage
        {
            Id = BridgedEvents.Fit(id),
            Key = BridgedEvents.Fit(Header(message, NatsForwarder.KeyHeader) ?? message.Subject),
            Type = BridgedEvents.Fit(Header(message, BridgedEvents.TypeHeader) ?? message.Subject),
            Data = data,
            IsJson = BridgedEvents.IsJson(data),
        };
    }

    /// <summary>Returns the event id of a message that a bridge has published; null for any other message.</summary>
    private string? ForwardedId(INatsJSMsg<byte[]> message) =>
        Header(message, BridgedEvents.EventIdHeader) is { } id
        && Header(message, BridgedEvents.TopicHeader) is { } topic
            ? BridgedEvents.EventId(id, topic, route.Topic)
            : null;

    private static string? Header(INatsJSMsg<byte[]> message, string name) =>
        message.Headers is { } headers
        && headers.TryGetLastValue(name, out var value)
        && value.Length > 0
            ? headers.ContainsKey(NatsForwarder.EncodedHeader)
                ? Uri.UnescapeDataString(value)
                : value
            : null;

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Bridge {Bridge} can't receive messages; retrying in {Pause}."
    )]
    private static partial void LogFailed(
        ILogger logger,
        Exception error,
        string bridge,
        TimeSpan pause
    );
}
