using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Microsoft.Extensions.Logging;
using NATS.Client.Core;
using NATS.Client.JetStream;
using NATS.Client.JetStream.Models;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Events;

namespace OrleansMl.Bridges.Events;

/// <summary>
/// JetStream → topic, on whichever silo has the bridge's lease: messages become events in one transaction with the stream's
/// sequence, checked by the fencing token, and are acknowledged afterwards. What is delivered again is passed over by its sequence.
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
)
{
    private static readonly TimeSpan Lease = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Turn = TimeSpan.FromSeconds(2);

    // JetStream numbers its deliveries: this is the last that was stored or waited for.
    private long _delivery = -1;
    private long? _waitsSince;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                if (!await TurnAsync(cancellationToken))
                    await Task.Delay(Turn, time, cancellationToken);
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                return;
            }
            catch (Exception e)
            {
                // The broker or the database is away, the lease was lost, the topic is full, or a message is not for it: it stays in the stream.
                LogFailed(logger, e, route.Name, Turn);
                await Task.Delay(Turn, time, cancellationToken)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    // One batch; false when another silo has the bridge, or when messages have to come again first.
    private async Task<bool> TurnAsync(CancellationToken cancellationToken)
    {
        var stream = await link.JetStream.GetStreamAsync(
            route.Stream,
            cancellationToken: cancellationToken
        );
        // A stream that was deleted and made again counts anew: it is another source.
        var made = stream.Info.Created.ToUnixTimeMilliseconds();
        var source = new GroupId($"nats:{route.Stream}:{made}", route.Name);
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
        // What the silo before had in hand, what was refused and what got lost on its way is delivered again first; until then what is newer
        // would overtake it. Each turn renews the lease, which may be shorter.
        if (
            _waitsSince is { } since
            && time.GetElapsedTime(since) <= TimeSpan.FromSeconds(options.AckWaitSeconds + 1)
        )
            return false;
        var batch = await groups.FetchAsync(lease, 1, cancellationToken);
        foreach (var letter in batch.Retried)
            await RetryAsync(lease, batch.Position, letter, cancellationToken);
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
                $"Stream {route.Stream} sent the messages numbered {_delivery + 1} to {delivery}, but only {messages.Count} of them arrived. The others were lost in transit."
            );
        messages.Sort((a, b) => Sequence(a).CompareTo(Sequence(b)));
        var fresh = messages.Where(message => Sequence(message) >= position).ToList();
        if (fresh.Count > 0)
        {
            await publisher.EnsureTopicAsync(route.Topic, TopicSpec.Default, cancellationToken);
            await CommitAsync(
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

    /// <summary>Of what the topic can never take, for its size, each is a dead letter of the bridge; the others are not to suffer for it.</summary>
    private async Task CommitAsync(
        PartitionLease lease,
        long position,
        IReadOnlyList<LoggedEvent> events,
        CancellationToken cancellationToken
    )
    {
        var next = events[^1].Position + 1;
        try
        {
            await groups.CommitAsync(
                lease,
                new EventCommit(position, next)
                {
                    OutputTopic = route.Topic,
                    Outputs = [.. events.Select(e => e.Message)],
                },
                cancellationToken
            );
        }
        catch (InvalidInputException) when (events.Count > 1)
        {
            foreach (var e in events)
            {
                await CommitAsync(lease, position, [e], cancellationToken);
                position = e.Position + 1;
            }
        }
        catch (InvalidInputException e)
        {
            LogDead(logger, e, route.Name, lease.Group.Topic, events[0].Position);
            await groups.CommitAsync(
                lease,
                new EventCommit(position, next)
                {
                    Dead = [new FailedEvent(events[0], 1, e.Message)],
                },
                cancellationToken
            );
        }
    }

    /// <summary>What someone wants to have tried again, after the topic's limit was raised.</summary>
    private async Task RetryAsync(
        PartitionLease lease,
        long position,
        LoggedEvent letter,
        CancellationToken cancellationToken
    )
    {
        var commit = new EventCommit(position, position);
        try
        {
            await groups.CommitAsync(
                lease,
                commit with
                {
                    OutputTopic = route.Topic,
                    Outputs = [letter.Message],
                    Retried = [letter.Position],
                },
                cancellationToken
            );
        }
        catch (InvalidInputException e)
        {
            await groups.CommitAsync(
                lease,
                commit with
                {
                    Dead = [new FailedEvent(letter, 2, e.Message)],
                },
                cancellationToken
            );
        }
    }

    private static long Sequence(INatsJSMsg<byte[]> message) =>
        (long)message.Metadata!.Value.Sequence.Stream;

    private LoggedEvent Event(INatsJSMsg<byte[]> message, long made) =>
        new(0, Sequence(message), message.Metadata!.Value.Timestamp, Message(message, made));

    private EventMessage Message(INatsJSMsg<byte[]> message, long made)
    {
        var data = message.Data ?? [];
        var id =
            ForwardedId(message)
            ?? Header(message, NatsForwarder.IdHeader)
            ?? $"{message.Metadata!.Value.Stream}:{made}:{Sequence(message)}";
        return new EventMessage
        {
            Id = Fit(id),
            Key = Fit(Header(message, NatsForwarder.KeyHeader) ?? message.Subject),
            Type = Fit(Header(message, NatsForwarder.TypeHeader) ?? message.Subject),
            Data = data,
            IsJson = IsJson(data),
        };
    }

    /// <summary>Returns the event id of a message that a bridge has published; null for any other message.</summary>
    private string? ForwardedId(INatsJSMsg<byte[]> message) =>
        Header(message, NatsForwarder.EventIdHeader) is { } id
        && Header(message, NatsForwarder.TopicHeader) is { } topic
            ? NatsEventIds.EventId(id, topic, route.Topic)
            : null;

    private static string? Header(INatsJSMsg<byte[]> message, string name) =>
        message.Headers is { } headers
        && headers.TryGetLastValue(name, out var value)
        && value.Length > 0
            ? headers.ContainsKey(NatsForwarder.EncodedHeader)
                ? Uri.UnescapeDataString(value)
                : value
            : null;

    private static string Fit(string text) =>
        text.Length <= EventMessage.MaxTextLength
            ? text
            : Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    private static bool IsJson(byte[] data)
    {
        try
        {
            var reader = new Utf8JsonReader(data, new JsonReaderOptions { MaxDepth = 64 });
            while (reader.Read())
                continue;
            return data.Length > 0;
        }
        catch (JsonException)
        {
            // Any other bytes.
            return false;
        }
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Bridge {Bridge} could not import the message with sequence number {Sequence}. The message is now a dead letter of topic {Source}."
    )]
    private static partial void LogDead(
        ILogger logger,
        Exception error,
        string bridge,
        string source,
        long sequence
    );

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
