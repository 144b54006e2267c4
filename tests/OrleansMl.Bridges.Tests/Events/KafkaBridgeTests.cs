using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using OrleansMl.Bridges.Events;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Events;
using OrleansMl.Storage;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Bridges.Tests.Events;

public sealed class KafkaBridgeTests : IAsyncLifetime
{
    private const int Partitions = 3;
    private static readonly DateTimeOffset PublishedAt = TimeProvider.System.GetUtcNow();
    private readonly string _folder = Directory.CreateTempSubdirectory("oml-bridge-").FullName;
    private readonly KafkaCluster _kafka = new();
    private ServiceProvider _services = null!;
    private ConsumerGroupSnapshot _outgoing = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private IEventLog Log => _services.GetRequiredService<IEventLog>();

    private IConsumerGroups Groups => _services.GetRequiredService<IConsumerGroups>();

    public async ValueTask InitializeAsync()
    {
        _kafka.CreateTopic("Things", Partitions);
        var storage = new StorageOptions();
        storage.Database.ConnectionString = $"Data Source={Path.Combine(_folder, "oml.db")}";
        storage.Artifacts.Path = Path.Combine(_folder, "artifacts");
        var options = new KafkaOptions
        {
            BootstrapServers = _kafka.Address,
            BatchSize = 20,
            Client =
            {
                ["MESSAGE_MAX_BYTES"] = "5000",
                ["message.timeout.ms"] = "2000",
                ["reconnect.backoff.max.ms"] = "200",
            },
            Outgoing = { ["out"] = "events Things" },
            Incoming = { ["in"] = "Things events" },
        };
        _services = new ServiceCollection()
            .AddLogging()
            .AddOrleansMlStorage(storage)
            .AddOrleansMlBridges(new NatsOptions(), options)
            .BuildServiceProvider();

        await _services.GetRequiredService<IDatabaseMigrator>().MigrateAsync(Token);
        await Log.PutTopicAsync(
            "events",
            new TopicSpec { Partitions = 1, MaxEventBytes = 1_024 },
            Token
        );
        _outgoing = await Groups.PutAsync(
            new GroupId("events", "out"),
            new GroupDocument(GroupKind.Bridge, new ConsumerGroupSpec()),
            Token
        );
    }

    public async ValueTask DisposeAsync()
    {
        await _services.DisposeAsync();
        _kafka.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task Events_reach_Kafka_once_and_in_order_despite_a_failover_an_oversized_event_and_an_outage()
    {
        using (var killed = CreateForwarder())
            await ForwardAsync(killed, Event(0), Event(1), Event(2));

        using var successor = CreateForwarder();
        await ForwardAsync(successor, Event(0));
        await ForwardAsync(successor, Event(1), Event(2), Event(3));
        var oversized = await Assert.ThrowsAsync<InvalidInputException>(() =>
            ForwardAsync(successor, Event(4), Event(5, bytes: 6_000), Event(6))
        );
        await ForwardAsync(successor, Event(4));
        await ForwardAsync(successor, Event(6));

        _kafka.Stop();
        await Assert.ThrowsAsync<UnavailableException>(async () =>
            await successor.HandleAsync(_outgoing, [Event(7)], Token)
        );
        _kafka.Start();
        await ForwardAsync(successor, Event(7));

        Assert.Contains("'ä 5' has 6000 bytes", oversized.Message, StringComparison.Ordinal);
        var messages = _kafka.Read("Things", Partitions);
        Assert.Equal(
            ["ä 0", "ä 1", "ä 2", "ä 3", "ä 4", "ä 6", "ä 7"],
            messages.Select(message =>
                Encoding.UTF8.GetString(message.Headers.GetLastBytes("Oml-Id"))
            )
        );
        Assert.All(messages, message => Assert.Equal(("k", "1"), (message.Key, message.Value)));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(16)]
    public async Task A_compacted_topic_rejects_only_the_keyless_events(int keyless)
    {
        _kafka.DeleteTopic("Things");
        _kafka.CreateTopic("Things", 1);
        using var proxy = _kafka.Compact();
        using var forwarder = CreateForwarder();
        var events = Enumerable
            .Range(0, 40)
            .Select(n => new LoggedEvent(
                n / 20,
                n % 20,
                PublishedAt,
                new EventMessage
                {
                    Id = $"{n}",
                    Key = n % 2 == 1 && n < 2 * keyless ? null : $"k{n / 20}",
                    Data = Encoding.ASCII.GetBytes($"{n}"),
                }
            ))
            .ToLookup(e => e.Message.Key is null);

        var dead = await Task.WhenAll(
            events
                .SelectMany(each => each)
                .OrderBy(e => e.Position)
                .GroupBy(e => e.Partition)
                .Select(batch => ConsumeAsync([.. batch]))
        );

        Assert.Equal(events[true], dead.SelectMany(each => each));
        Assert.Equal(
            events[false].Select(e => e.Message.Id),
            _kafka
                .Read("Things", 1)
                .OrderBy(message => message.Key, StringComparer.Ordinal)
                .Select(message => message.Value)
        );

        // Like the silo's consumers, this isolates the events of a rejected batch, and returns the dead letters.
        async Task<List<LoggedEvent>> ConsumeAsync(LoggedEvent[] batch)
        {
            try
            {
                await forwarder.HandleAsync(_outgoing, batch, Token);
                return [];
            }
            catch (InvalidInputException) when (batch.Length > 1)
            {
                List<LoggedEvent> rejected = [];
                foreach (var single in batch)
                    rejected.AddRange(await ConsumeAsync([single]));
                return rejected;
            }
            catch (InvalidInputException)
            {
                return [.. batch];
            }
        }
    }

    [Fact]
    public async Task Messages_arrive_once_and_in_key_order_across_a_restart_and_a_recreated_topic()
    {
        await SendAsync(0, 100);
        await ReceiveAsync(30);
        await SendAsync(100, 50);
        await ReceiveAsync(150);
        Assert.Equal(150, (await SourcesAsync()).Sum(source => source.Partitions[0].Position));

        _kafka.DeleteTopic("Things");
        _kafka.CreateTopic("Things", 1);
        await SendAsync(150, 10);
        var events = await ReceiveAsync(160);

        Assert.Equal(
            Enumerable.Range(0, 160).OrderBy(n => n % 7).Select(n => $"{n}"),
            events
                .OrderBy(e => e.Key, StringComparer.Ordinal)
                .Select(e => Encoding.UTF8.GetString(e.Data.Span))
        );
    }

    [Theory]
    [InlineData(0, 0, 45)]
    [InlineData(100, 0, 85)]
    [InlineData(0, 60, 85)]
    public async Task A_topic_with_a_new_ID_is_read_again_only_if_it_has_other_messages(
        int first,
        int minutesLater,
        int expected
    )
    {
        await SendAsync(0, 40, PublishedAt);
        await ReceiveAsync(40);

        _kafka.DeleteTopic("Things");
        _kafka.CreateTopic("Things", Partitions);
        await SendAsync(first, 45, PublishedAt.AddMinutes(minutesLater));
        await ReceiveUntilAsync(async () =>
            (await SourcesAsync()).Sum(source => source.Partitions[0].Position) == 85
        );

        Assert.Equal(expected, (await ReadAsync()).Count);
    }

    [Fact]
    public async Task A_topic_that_gains_an_ID_continues_even_if_its_events_are_gone()
    {
        _kafka.DeleteTopic("Things");
        _kafka.CreateTopic("Things", 1);
        await SendAsync(0, 12);
        var before = new GroupId("kafka:Things:0000000000000000:0", "in");
        await Groups.EnsureSourceAsync(before, Token);
        var leases = await Groups.AcquireAsync(before, "old", TimeSpan.FromHours(1), Token);
        await Groups.CommitAsync(leases[0], new EventCommit(0, 10), Token);
        await Groups.LeaveAsync(before, "old", Token);

        var events = await ReceiveAsync(2);

        Assert.Equal(["10", "11"], events.Select(e => Encoding.UTF8.GetString(e.Data.Span)));
    }

    [Fact]
    public async Task Echoes_tombstones_binary_keys_and_oversized_messages_do_not_block_a_partition()
    {
        await Log.PublishAsync("events", [Event(0).Message], Token);
        using var forwarder = CreateForwarder();
        await ForwardAsync(forwarder, Event(0));
        byte[] key = [0, 0xff];
        await _kafka.SendAsync("Things", [(key, null), (key, new string('x', 2_000)), (key, "{}")]);

        using var service = _services
            .GetServices<IHostedService>()
            .OfType<BridgeService>()
            .Single();
        await service.StartAsync(Token);
        await UntilAsync(async () =>
            (await SourcesAsync()).Sum(source => source.Partitions[0].Position) == 4
        );
        await service.StopAsync(Token);

        Assert.Equal(
            [("k", 1, true), ("0x00ff", 0, false), ("0x00ff", 2, true)],
            (await ReadAsync()).Select(e => (e.Key!, e.Data.Length, e.IsJson))
        );
        Assert.Equal(1, (await SourcesAsync()).Sum(source => source.Dead));
    }

    [Theory]
    [InlineData("events", "linger.ms", "expected 'TOPIC KAFKA_TOPIC'")]
    [InlineData("events a", "enable_idempotence", "Client:enable_idempotence")]
    [InlineData("events a", "no.such", "\"no.such\"")]
    [InlineData("shared a", "linger.ms", "has the same name")]
    public void Invalid_options_fail_at_startup(string route, string property, string expected)
    {
        var nats = new NatsOptions
        {
            Url = $"nats://{_kafka.Address}",
            Outgoing = { ["out"] = "shared subject" },
        };
        var kafka = new KafkaOptions
        {
            BootstrapServers = _kafka.Address,
            Outgoing = { ["out"] = route },
            Client = { [property] = "0" },
        };

        var error = Assert.Throws<InvalidInputException>(() =>
        {
            using var services = new ServiceCollection()
                .AddLogging()
                .AddOrleansMlBridges(nats, kafka)
                .BuildServiceProvider();
            services.GetRequiredService<KafkaLink>();
        });

        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
    }

    private static LoggedEvent Event(long position, int bytes = 1) =>
        new(
            0,
            position,
            PublishedAt,
            new EventMessage
            {
                Id = $"ä {position}",
                Key = "k",
                Data = Encoding.ASCII.GetBytes(new string('1', bytes)),
            }
        );

    private static async Task UntilAsync(Func<Task<bool>> condition)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        while (!await condition())
            await timer.WaitForNextTickAsync(Token);
    }

    private KafkaForwarder CreateForwarder() =>
        ActivatorUtilities.CreateInstance<KafkaForwarder>(_services);

    // Like the silo's consumers, this repeats a batch while the broker is unavailable.
    private Task ForwardAsync(KafkaForwarder forwarder, params LoggedEvent[] events) =>
        UntilAsync(async () =>
        {
            try
            {
                await forwarder.HandleAsync(_outgoing, events, Token);
                return true;
            }
            catch (UnavailableException)
            {
                return false;
            }
        });

    private Task SendAsync(int first, int count, DateTimeOffset? timestamp = null) =>
        _kafka.SendAsync(
            "Things",
            Enumerable
                .Range(first, count)
                .Select((byte[]?, string?) (n) => (Encoding.UTF8.GetBytes($"key-{n % 7}"), $"{n}")),
            timestamp
        );

    private async Task<List<EventMessage>> ReceiveAsync(int count)
    {
        await ReceiveUntilAsync(async () => (await ReadAsync()).Count >= count);
        return await ReadAsync();
    }

    private async Task ReceiveUntilAsync(Func<Task<bool>> condition)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Token);
        var running = _services.GetRequiredService<IBridgeReceiver>().RunAsync(stop.Token);
        await UntilAsync(condition);
        await stop.CancelAsync();
        await running;
    }

    private async Task<IEnumerable<ConsumerGroupSnapshot>> SourcesAsync() =>
        (await Groups.ListAsync(topic: null, Token)).Where(group => group.Kind is GroupKind.Source);

    private async Task<List<EventMessage>> ReadAsync() =>
        [
            .. (await Log.ReadAsync("events", new TopicPosition([0]), 1_000, Token)).Events.Select(
                e => e.Message
            ),
        ];
}
