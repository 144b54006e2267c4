using System.Collections.Concurrent;
using NATS.Client.Core;
using NATS.Client.JetStream;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Events;
using static System.FormattableString;

namespace OrleansMl.Bridges.Events;

/// <summary>
/// Forwards a topic to JetStream. Publishes each event with a <c>Nats-Msg-Id</c> from <see cref="NatsEventIds"/> and commits the group's
/// position after the stream acknowledges. JetStream deduplicates republished events within its duplicate window (two minutes by default);
/// <see cref="NatsSentEvents"/> detects older duplicates. Events too large for the broker are dead-lettered.
/// </summary>
internal sealed class NatsForwarder : IEventHandler
{
    public const string KeyHeader = "Oml-Key";

    /// <summary>Marks the other headers' values as percent-encoded, since headers accept only plain characters.</summary>
    public const string EncodedHeader = "Oml-Encoded";

    /// <summary>JetStream's deduplication header.</summary>
    public const string IdHeader = "Nats-Msg-Id";

    // Without a timeout, a publish would wait indefinitely while disconnected.
    private static readonly TimeSpan PublishTimeout = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan SearchTimeout = TimeSpan.FromSeconds(20);

    // JetStream's error for a message over the stream's max_msg_size.
    private const int MessageTooLarge = 10054;

    private readonly TimeProvider _time;
    private readonly NatsLink _link;
    private readonly NatsOptions _options;
    private readonly NatsSentEvents _sent;
    private readonly Dictionary<GroupId, NatsRoute> _routes;

    // Per partition, the position after the last event that this process published.
    private readonly ConcurrentDictionary<(GroupId Group, int Partition), long> _next = new();

    public NatsForwarder(NatsLink link, NatsOptions options, TimeProvider time)
    {
        _time = time;
        _link = link;
        _options = options;
        _sent = new NatsSentEvents(link.JetStream);
        _routes = options
            .Outgoing.Select(pair => NatsRoute.ParseOutgoing(pair.Key, pair.Value)!)
            .ToDictionary(route => new GroupId(route.Topic, route.Name));
    }

    public bool Handles(ConsumerGroupSnapshot group) =>
        group.Kind == GroupKind.Bridge
        && _routes.ContainsKey(new GroupId(group.Topic, group.Group));

    public int BatchSize(ConsumerGroupSnapshot group) => _options.BatchSize;

    public async ValueTask<IReadOnlyList<EventMessage>> HandleAsync(
        ConsumerGroupSnapshot group,
        IReadOnlyList<LoggedEvent> events,
        CancellationToken cancellationToken
    )
    {
        var id = new GroupId(group.Topic, group.Group);
        var route = _routes[id];
        var partition = (id, events[0].Partition);
        // Events out of sequence may already have been published, by a silo that died or by this one during a database outage.
        var isNext = _next.TryRemove(partition, out var next) && next == events[0].Position;
        var sent = isNext
            ? new HashSet<string>()
            : await FindSentAsync(route.Subject!, events[0].PublishedAt, cancellationToken);

        foreach (var e in events)
        {
            var qualified = NatsEventIds.MessageId(route, e);
            if (!sent.Contains(qualified))
                await PublishAsync(route, e.Message, qualified, cancellationToken);
        }
        _next[partition] = events[^1].Position + 1;
        return [];
    }

    private async Task<IReadOnlySet<string>> FindSentAsync(
        string subject,
        DateTimeOffset since,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await LimitAsync(
                $"Could not search '{subject}' for previously published events",
                SearchTimeout,
                token => _sent.FindAsync(subject, since, token),
                cancellationToken
            );
        }
        catch (UnavailableException)
            when (_link.JetStream.Connection.ConnectionState == NatsConnectionState.Open)
        {
            // The NATS user has only publish permission, so rely on JetStream's duplicate window.
            return new HashSet<string>();
        }
    }

    private async Task PublishAsync(
        NatsRoute route,
        EventMessage message,
        string qualifiedId,
        CancellationToken cancellationToken
    )
    {
        var subject = route.Subject!;
        var eventId = Uri.EscapeDataString(message.Id);
        var headers = new NatsHeaders
        {
            [IdHeader] = qualifiedId,
            [BridgedEvents.EventIdHeader] = eventId,
            [EncodedHeader] = "1",
            [BridgedEvents.TopicHeader] = route.Topic,
        };
        if (message.Key is not null)
            headers[KeyHeader] = Uri.EscapeDataString(message.Key);
        if (message.Type.Length > 0)
            headers[BridgedEvents.TypeHeader] = Uri.EscapeDataString(message.Type);
        // The limit covers the whole message; the server closes connections that exceed it.
        var limit = _link.JetStream.Connection.ServerInfo?.MaxPayload ?? 0;
        var bytes =
            message.Data.Length
            + "NATS/1.0\r\n\r\n".Length
            + headers.Sum(header => $"{header.Key}: {header.Value}\r\n".Length);
        if (limit > 0 && bytes > limit)
            throw new InvalidInputException(
                Invariant(
                    $"Event '{message.Id}' produces a message of {bytes} bytes, but the NATS server's limit is {limit}. Raise the server's max_payload, then retry the event from the dead-letter queue."
                )
            );
        var acknowledged = await LimitAsync(
            $"Event '{message.Id}' could not be published on '{subject}'",
            PublishTimeout,
            async token =>
                await _link.JetStream.PublishAsync(
                    subject,
                    message.Data.ToArray(),
                    headers: headers,
                    cancellationToken: token
                ),
            cancellationToken
        );
        if (acknowledged.Error is not { } error)
            return;
        if (error.ErrCode == MessageTooLarge)
            throw new InvalidInputException(
                Invariant(
                    $"Event '{message.Id}' produces a message of {bytes} bytes, which is too large for the NATS stream that stores the subject '{subject}'. Raise the stream's max_msg_size, then retry the event from the dead-letter queue."
                )
            );
        // The stream is full or unhealthy, so the events stay pending.
        throw new UnavailableException(
            $"JetStream rejected event '{message.Id}' on '{subject}': {error.Description}"
        );
    }

    /// <summary>Calls the broker with a timeout. Events stay pending while it is unavailable or no stream matches the subject.</summary>
    private async Task<T> LimitAsync<T>(
        string failure,
        TimeSpan timeout,
        Func<CancellationToken, Task<T>> operation,
        CancellationToken cancellationToken
    )
    {
        using var limit = new CancellationTokenSource(timeout, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(
            limit.Token,
            cancellationToken
        );
        try
        {
            return await operation(either.Token);
        }
        catch (Exception e)
            when (e is NatsException or OperationCanceledException
                && !cancellationToken.IsCancellationRequested
            )
        {
            throw new UnavailableException($"{failure}: {e.Message}", e);
        }
    }
}
