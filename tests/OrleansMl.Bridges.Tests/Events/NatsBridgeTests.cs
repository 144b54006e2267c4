using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using NATS.Client.JetStream;
using NATS.Client.JetStream.Models;
using OrleansMl.Bridges.Events;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Events;
using OrleansMl.Storage;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Bridges.Tests.Events;

public sealed class NatsBridgeTests : IAsyncLifetime
{
    private static readonly DateTimeOffset PublishedAt = TimeProvider.System.GetUtcNow();
    private readonly string _folder = Directory.CreateTempSubdirectory("oml-bridge-").FullName;
    private readonly NatsServer _server = new();
    private ServiceProvider _storage = null!;
    private NatsOptions _options = null!;
    private NatsLink _link = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private IEventLog Log => _storage.GetRequiredService<IEventLog>();

    public async ValueTask InitializeAsync()
    {
        var storage = new StorageOptions();
        storage.Database.ConnectionString = $"Data Source={Path.Combine(_folder, "oml.db")}";
        storage.Artifacts.Path = Path.Combine(_folder, "artifacts");
        _storage = new ServiceCollection()
            .AddLogging()
            .AddOrleansMlStorage(storage)
            .BuildServiceProvider();
        await _storage.GetRequiredService<IDatabaseMigrator>().MigrateAsync(Token);
        await Log.PutTopicAsync("events", new TopicSpec { Partitions = 1 }, Token);
        await _server.StartAsync(Token);
        _options = new NatsOptions
        {
            Url = _server.Url,
            BatchSize = 20,
            AckWaitSeconds = 1,
            Outgoing = { ["out"] = "events things.out" },
            Incoming = { ["in"] = "THINGS things.in events" },
        };
        Assert.Empty(_options.Validate());
        _link = new NatsLink(_options);
        await _link.JetStream.CreateStreamAsync(new StreamConfig("THINGS", ["things.>"]), Token);
    }

    public async ValueTask DisposeAsync()
    {
        await _link.DisposeAsync();
        await _server.DisposeAsync();
        await _storage.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task Events_are_published_once_despite_redelivery_and_wait_while_the_broker_is_down()
    {
        var (forwarder, group) = (Forwarder(), await OutgoingAsync());
        Assert.True(forwarder.Handles(group));
        LoggedEvent[] events = [Event("ä 1"), Event("2")];

        await forwarder.HandleAsync(group, events, Token);
        await forwarder.HandleAsync(group, events, Token);
        await _server.KillAsync();
        await Assert.ThrowsAsync<UnavailableException>(async () =>
            await forwarder.HandleAsync(group, [Event("3", position: 1)], Token)
        );
        await _server.StartAsync(Token);
        await UntilAsync(async () =>
        {
            try
            {
                await forwarder.HandleAsync(group, [Event("3")], Token);
                return true;
            }
            catch (UnavailableException)
            {
                return false;
            }
        });

        var stream = await _link.JetStream.GetStreamAsync("THINGS", cancellationToken: Token);
        Assert.Equal(3ul, (ulong)stream.Info.State.Messages);
    }

    [Fact]
    public async Task A_dead_silos_events_are_not_republished_after_the_duplicate_window()
    {
        await _link.JetStream.UpdateStreamAsync(
            new StreamConfig("THINGS", ["things.>"])
            {
                DuplicateWindow = TimeSpan.FromMilliseconds(100),
            },
            Token
        );
        var group = await OutgoingAsync();
        LoggedEvent[] events = [Event("1"), Event("2")];
        await Forwarder().HandleAsync(group, events[..1], Token);
        // The window is over when JetStream takes the same id again.
        var route = NatsRoute.ParseOutgoing("out", _options.Outgoing["out"])!;
        var repeated = 0ul;
        await UntilAsync(async () =>
        {
            var sent = await _link.JetStream.PublishAsync(
                "things.else",
                "1"u8.ToArray(),
                opts: new NatsJSPubOpts { MsgId = NatsEventIds.MessageId(route, events[0]) },
                cancellationToken: Token
            );
            repeated = sent.Duplicate ? 0 : sent.Seq;
            return repeated > 0;
        });

        await Forwarder().HandleAsync(group, events, Token);

        var stream = await _link.JetStream.GetStreamAsync("THINGS", cancellationToken: Token);
        Assert.Equal(repeated + 1, (ulong)stream.Info.State.LastSeq);
        // Only the tail of a long stream is scanned.
        var last = new NatsSentEvents(_link.JetStream, limit: 1);
        Assert.Equal(
            [NatsEventIds.MessageId(route, events[1])],
            await last.FindAsync("things.out", events[0].PublishedAt, Token)
        );
    }

    [Fact]
    public async Task An_event_too_large_for_the_broker_or_its_stream_is_rejected_and_the_next_one_is_published()
    {
        await _link.JetStream.UpdateStreamAsync(
            new StreamConfig("THINGS", ["things.>"]) { MaxMsgSize = 10_000 },
            Token
        );
        var (forwarder, group) = (Forwarder(), await OutgoingAsync());

        foreach (
            var (bytes, setting) in new[] { (1 << 20, "max_payload"), (10_000, "max_msg_size") }
        )
        {
            var error = await Assert.ThrowsAsync<InvalidInputException>(async () =>
                await forwarder.HandleAsync(group, [Event("large", bytes)], Token)
            );
            Assert.Contains(setting, error.Message, StringComparison.Ordinal);
        }

        await forwarder.HandleAsync(group, [Event("small")], Token);
        var stream = await _link.JetStream.GetStreamAsync("THINGS", cancellationToken: Token);
        Assert.Equal(1, stream.Info.State.Messages);
    }

    [Fact]
    public async Task A_message_too_large_for_the_topic_is_a_dead_letter_and_the_others_pass()
    {
        var spec = new TopicSpec { Partitions = 1, MaxEventBytes = 10 };
        await Log.PutTopicAsync("events", spec, Token);
        await SendAsync(0, 1);
        await _link.JetStream.PublishAsync("things.in", new byte[11], cancellationToken: Token);
        await SendAsync(1, 2);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Token);

        var running = Receiver("one").RunAsync(stop.Token);
        await UntilAsync(async () => (await ReadAsync()).Count == 2);

        var stream = await _link.JetStream.GetStreamAsync("THINGS", cancellationToken: Token);
        var source = new GroupId(
            $"nats:THINGS:{stream.Info.Created.ToUnixTimeMilliseconds()}",
            "in"
        );
        var groups = _storage.GetRequiredService<IConsumerGroups>();
        var letter = Assert.Single(await groups.ListDeadAsync(source, 0, 10, Token));
        Assert.Equal((2, 11), (letter.Event.Position, letter.Event.Message.Data.Length));
        Assert.Contains("at most 10 bytes", letter.Error, StringComparison.Ordinal);

        // With a higher limit, the retry succeeds.
        await Log.PutTopicAsync("events", spec with { MaxEventBytes = 11 }, Token);
        await groups.RetryDeadAsync(source, [], Token);
        await UntilAsync(async () => (await ReadAsync()).Count == 3);
        await stop.CancelAsync();
        await running;
        Assert.Empty(await groups.ListDeadAsync(source, 0, 10, Token));
    }

    [Fact]
    public async Task Messages_arrive_once_and_in_order_across_a_broker_outage_and_a_failover()
    {
        const int Count = 100;
        await SendAsync(0, Count / 2);
        using var first = CancellationTokenSource.CreateLinkedTokenSource(Token);
        var one = Receiver("one").RunAsync(first.Token);
        await UntilAsync(async () => (await ReadAsync()).Count >= 20);
        await _server.KillAsync();
        await _server.StartAsync(Token);
        // The first silo crashes, so its lease has to expire.
        await first.CancelAsync();
        await one;
        using var second = CancellationTokenSource.CreateLinkedTokenSource(Token);
        var two = Receiver("two").RunAsync(second.Token);
        await SendAsync(Count / 2, Count);
        // Both the stream and the topic deduplicate resent messages.
        await SendAsync(0, 10);

        await UntilAsync(async () => (await ReadAsync()).Count >= Count);
        await second.CancelAsync();
        await two;

        var events = await ReadAsync();
        Assert.Equal(
            Enumerable.Range(0, Count).Select(i => $"m-{i}"),
            events.Select(e => e.Message.Id)
        );
        Assert.All(events, e => Assert.Equal("things.in", e.Message.Key));
        Assert.All(events, e => Assert.True(e.Message.IsJson));
    }

    [Fact]
    public async Task Two_silos_do_not_compete_for_the_bridge_while_one_waits_for_redelivery()
    {
        // Longer than the lease.
        _options.AckWaitSeconds = 11;
        await SendAsync(0, 2);
        var stream = await _link.JetStream.GetStreamAsync("THINGS", cancellationToken: Token);
        var dead = await stream.CreateOrUpdateConsumerAsync(
            new ConsumerConfig("orleansml-in")
            {
                AckPolicy = ConsumerConfigAckPolicy.Explicit,
                AckWait = TimeSpan.FromSeconds(_options.AckWaitSeconds),
                MaxAckPending = _options.BatchSize,
                FilterSubject = "things.in",
            },
            Token
        );
        Assert.NotNull(await dead.NextAsync<byte[]>(cancellationToken: Token));
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Token);
        Task[] silos = [Receiver("one").RunAsync(stop.Token), Receiver("two").RunAsync(stop.Token)];

        await UntilAsync(async () => (await ReadAsync()).Count == 2);
        await stop.CancelAsync();
        await Task.WhenAll(silos);

        Assert.Equal(["m-0", "m-1"], (await ReadAsync()).Select(e => e.Message.Id));
        var groups = _storage.GetRequiredService<IConsumerGroups>();
        var source = new GroupId(
            $"nats:THINGS:{stream.Info.Created.ToUnixTimeMilliseconds()}",
            "in"
        );
        // The first holder keeps the lease.
        IReadOnlyList<PartitionLease>[] leases =
        [
            await groups.AcquireAsync(source, "one", TimeSpan.FromSeconds(10), Token),
            await groups.AcquireAsync(source, "two", TimeSpan.FromSeconds(10), Token),
        ];
        Assert.Equal(1, Assert.Single(leases.SelectMany(lease => lease)).Fence);
    }

    [Fact]
    public async Task Messages_whose_commit_was_rejected_are_not_overtaken_and_lost()
    {
        // They are pending still when the receiver fetches again.
        _options.AckWaitSeconds = 8;
        await SendAsync(0, 2);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Token);
        var publisher = new FullAtFirst(Log);

        var running = Receiver("one", publisher).RunAsync(stop.Token);
        await publisher.Rejected.Task.WaitAsync(Token);
        await SendAsync(2, 3);
        await UntilAsync(async () => (await ReadAsync()).Any(e => e.Message.Id == "m-2"));
        await stop.CancelAsync();
        await running;

        Assert.Equal(["m-0", "m-1", "m-2"], (await ReadAsync()).Select(e => e.Message.Id));
    }

    [Fact]
    public async Task A_message_lost_in_transit_is_redelivered_in_order()
    {
        _options.AckWaitSeconds = 8;
        await SendAsync(0, 1);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Token);
        var running = Receiver("one").RunAsync(stop.Token);
        await UntilAsync(async () => (await ReadAsync()).Count == 1);
        var stream = await _link.JetStream.GetStreamAsync("THINGS", cancellationToken: Token);
        var consumer = await stream.GetConsumerAsync("orleansml-in", Token);

        // It goes to a connection that does nothing with it.
        var losing = consumer.NextAsync<byte[]>(cancellationToken: Token).AsTask();
        var sent = 1;
        while (!losing.IsCompleted)
        {
            await SendAsync(sent, ++sent);
            await Task.WhenAny(
                losing,
                Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System, Token)
            );
        }
        Assert.NotNull(await losing);
        await SendAsync(sent, ++sent);
        await UntilAsync(async () => (await ReadAsync())[^1].Message.Id == $"m-{sent - 1}");
        await stop.CancelAsync();
        await running;

        Assert.Equal(
            Enumerable.Range(0, sent).Select(i => $"m-{i}"),
            (await ReadAsync()).Select(e => e.Message.Id)
        );
    }

    [Fact]
    public async Task An_event_is_unchanged_after_a_round_trip()
    {
        _options.Incoming["in"] = "THINGS events";
        await Log.PublishAsync("events", [Event("ä 1").Message], Token);
        var (forwarder, group) = (Forwarder(), await OutgoingAsync());
        await forwarder.HandleAsync(group, await ReadAsync(), Token);
        await SendAsync(0, 1);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Token);

        var running = Receiver("one").RunAsync(stop.Token);
        await UntilAsync(async () => (await ReadAsync()).Count == 2);
        await stop.CancelAsync();
        await running;

        Assert.Equal(["ä 1", "m-0"], (await ReadAsync()).Select(e => e.Message.Id));
    }

    [Fact]
    public async Task Equal_ids_of_different_topics_all_arrive_in_the_stream_and_in_a_receiving_topic()
    {
        (string Topic, string Bridge, string Subject)[] bridges =
        [
            ("a", "one", "things.a"),
            ("b", "two", "things.a"),
            ("b", "three", "things.b"),
        ];
        _options.Incoming["in"] = "THINGS events";
        foreach (var (topic, bridge, subject) in bridges)
        {
            _options.Outgoing[bridge] = $"{topic} {subject}";
            await Log.PutTopicAsync(topic, new TopicSpec { Partitions = 1 }, Token);
            await Forwarder()
                .HandleAsync(await OutgoingAsync(topic, bridge), [Event("1"), Event("2")], Token);
        }
        await SendAsync(0, 1);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Token);

        var running = Receiver("one").RunAsync(stop.Token);
        await UntilAsync(async () => (await ReadAsync()).Any(e => e.Message.Id == "m-0"));
        await stop.CancelAsync();
        await running;

        var stream = await _link.JetStream.GetStreamAsync("THINGS", cancellationToken: Token);
        Assert.Equal(7, stream.Info.State.Messages);
        Assert.Equal(
            ["oml:a:1", "oml:a:2", "oml:b:1", "oml:b:2", "m-0"],
            (await ReadAsync()).Select(e => e.Message.Id)
        );
    }

    [Fact]
    public void An_event_that_is_forwarded_through_several_topics_returns_with_its_original_id()
    {
        var second = BridgedEvents.EventId("x:1", "a", "b");
        var third = BridgedEvents.EventId(second, "b", "c");

        Assert.Equal("x:1", BridgedEvents.EventId(third, "c", "a"));
        Assert.Equal(second, BridgedEvents.EventId(third, "c", "b"));
    }

    [Theory]
    [InlineData("A b", "x", "Incoming:A b")]
    [InlineData("a", "STREAM", "'STREAM TOPIC'")]
    [InlineData("a", "STREAM Topic!", "'STREAM TOPIC'")]
    public void An_invalid_route_is_named_in_the_error(string name, string route, string named) =>
        Assert.Contains(
            named,
            Assert.Single(
                new NatsOptions { Url = "nats://x:1", Incoming = { [name] = route } }.Validate()
            ),
            StringComparison.Ordinal
        );

    private NatsForwarder Forwarder() => new(_link, _options, TimeProvider.System);

    private Task<ConsumerGroupSnapshot> OutgoingAsync(
        string topic = "events",
        string bridge = "out"
    ) =>
        _storage
            .GetRequiredService<IConsumerGroups>()
            .PutAsync(
                new GroupId(topic, bridge),
                new GroupDocument(GroupKind.Bridge, new ConsumerGroupSpec()),
                Token
            );

    private NatsReceiver Receiver(string member, IEventPublisher? publisher = null) =>
        new(
            NatsRoute.ParseIncoming("in", _options.Incoming["in"])!,
            member,
            _link,
            _options,
            _storage.GetRequiredService<IConsumerGroups>(),
            publisher ?? Log,
            TimeProvider.System,
            NullLogger.Instance
        );

    private async Task SendAsync(int from, int to)
    {
        for (var i = from; i < to; i++)
            await _link.JetStream.PublishAsync(
                "things.in",
                Encoding.UTF8.GetBytes($"{{\"n\":{i}}}"),
                opts: new NatsJSPubOpts { MsgId = $"m-{i}" },
                cancellationToken: Token
            );
    }

    private async Task<IReadOnlyList<LoggedEvent>> ReadAsync() =>
        (await Log.ReadAsync("events", new TopicPosition([0]), 1_000, Token)).Events;

    private static async Task UntilAsync(Func<Task<bool>> condition)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        while (!await condition())
            await timer.WaitForNextTickAsync(Token);
    }

    private static LoggedEvent Event(string id, int bytes = 1, long position = 0) =>
        new(
            0,
            position,
            PublishedAt,
            new EventMessage
            {
                Id = id,
                Key = "k",
                Data = Encoding.ASCII.GetBytes(new string('1', bytes)),
            }
        );

    private sealed class FullAtFirst(IEventPublisher inner) : IEventPublisher
    {
        public TaskCompletionSource Rejected { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task EnsureTopicAsync(
            string topic,
            TopicSpec spec,
            CancellationToken cancellationToken
        ) =>
            Rejected.TrySetResult()
                ? throw new OverloadedException("full")
                : inner.EnsureTopicAsync(topic, spec, cancellationToken);

        public Task<IReadOnlyList<EventReceipt>> PublishAsync(
            string topic,
            IReadOnlyList<EventMessage> events,
            CancellationToken cancellationToken
        ) => inner.PublishAsync(topic, events, cancellationToken);
    }
}
