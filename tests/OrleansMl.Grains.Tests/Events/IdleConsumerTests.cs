using System.Collections.Concurrent;
using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;
using Orleans.Runtime;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Events;
using OrleansMl.Services.Events;
using OrleansMl.Storage;
using OrleansMl.Storage.Operations;
using OrleansMl.TestSupport.Operations;

namespace OrleansMl.Grains.Tests.Events;

public sealed class IdleConsumerTests : IAsyncLifetime
{
    private const int GroupCount = 12;
    private const int Partitions = 2;

    private readonly string _folder = Directory.CreateTempSubdirectory("oml-idle-").FullName;
    private readonly FakeTimeProvider _time = new(
        new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero)
    );
    private readonly EventConsumerOptions _options = new();
    private readonly ConcurrentQueue<string> _calls = new();
    private ServiceProvider _storage = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private IEventLog Log => _storage.GetRequiredService<IEventLog>();

    private IConsumerGroups Groups => _storage.GetRequiredService<IConsumerGroups>();

    public async ValueTask InitializeAsync()
    {
        var options = new StorageOptions();
        options.Database.ConnectionString = $"Data Source={Path.Combine(_folder, "oml.db")}";
        options.Artifacts.Path = Path.Combine(_folder, "artifacts");
        _storage = new ServiceCollection()
            .AddLogging()
            .AddSingleton<TimeProvider>(_time)
            .AddOrleansMlStorage(options)
            .BuildServiceProvider();
        await _storage.GetRequiredService<IDatabaseMigrator>().MigrateAsync(Token);

        await Log.PutTopicAsync("in", new TopicSpec { Partitions = Partitions }, Token);
        for (var i = 0; i < GroupCount; i++)
            await Groups.PutAsync(
                new("in", $"g{i}"),
                new(GroupKind.Flow, new ConsumerGroupSpec()),
                Token
            );
    }

    public async ValueTask DisposeAsync()
    {
        await _storage.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task Balanced_groups_are_renewed_with_one_call_and_keep_their_leases()
    {
        var before = await BalanceAsync();
        _calls.Clear();

        // Longer than a lease lasts.
        const int Periods = 8;
        for (var i = 0; i < Periods; i++)
        {
            _time.Advance(_options.RenewPeriod);
            Assert.Equal(before.A, await RefreshAsync("a"));
            Assert.Equal(before.B, await RefreshAsync("b"));
        }

        Assert.Equal((GroupCount, GroupCount), (before.A.Count, before.B.Count));
        Assert.Equal(Enumerable.Repeat(nameof(IConsumerGroups.RenewAsync), 2 * Periods), _calls);
    }

    [Fact]
    public async Task The_partitions_of_a_silent_member_move_and_its_commits_are_rejected()
    {
        var (_, lost) = await BalanceAsync();

        _time.Advance(_options.LeaseExpiry + _options.RenewPeriod);

        Assert.Equal(GroupCount * Partitions, (await RefreshAsync("a")).Count);
        await Assert.ThrowsAsync<StaleAttemptException>(() =>
            Groups.CommitAsync(lost[0], new EventCommit(0, 0), Token)
        );
        Assert.Empty(await RefreshAsync("b"));
    }

    [Fact]
    public async Task A_paused_group_is_released_once_and_acquired_again_when_it_resumes()
    {
        var group = new GroupId("in", "g0");
        await RefreshAsync("a");

        await Groups.SetPausedAsync(group, paused: true, "", Token);
        Assert.DoesNotContain(await RefreshAsync("a"), lease => lease.Group == group);
        _calls.Clear();
        await RefreshAsync("a");
        Assert.Equal([nameof(IConsumerGroups.RenewAsync)], _calls);

        await Groups.SetPausedAsync(group, paused: false, "", Token);
        Assert.Equal(Partitions, (await RefreshAsync("a")).Count(lease => lease.Group == group));
    }

    [Fact]
    public async Task Idle_consumers_share_one_poll_which_finds_an_event_whose_notification_was_lost()
    {
        // Leases outlast the test, however far it moves the clock.
        _options.LeaseExpiry = TimeSpan.FromDays(1_000);
        var handler = new Handler();
        using var consumers = new EventConsumers(
            CallCounter.Wrap(Groups, _calls),
            [handler],
            // The store raises other signals, so none reaches these consumers.
            new EventSignals(),
            new Silo(),
            Options.Create(_options),
            _time,
            NullLogger<EventConsumers>.Instance,
            []
        );
        await consumers.StartAsync(Token);

        await AdvanceUntilAsync(() =>
            Count(nameof(IConsumerGroups.FetchAsync)) >= GroupCount * Partitions
        );
        var polls = Count(nameof(IConsumerGroups.ListPendingAsync));
        await AdvanceUntilAsync(() => Count(nameof(IConsumerGroups.ListPendingAsync)) >= polls + 3);
        Assert.Equal(GroupCount * Partitions, Count(nameof(IConsumerGroups.FetchAsync)));

        await Log.PublishAsync(
            "in",
            [new EventMessage { Id = "1", Data = "1"u8.ToArray() }],
            Token
        );
        await AdvanceUntilAsync(() => handler.Groups.Count == GroupCount);
        await consumers.StopAsync(Token);
    }

    private int Count(string method) => _calls.Count(call => call == method);

    private async Task AdvanceUntilAsync(Func<bool> condition)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(10));
        while (!condition() && await timer.WaitForNextTickAsync(Token))
            _time.Advance(TimeSpan.FromSeconds(1));
    }

    // The first member takes everything, and gives half away once the second has joined.
    private async Task<(List<PartitionLease> A, List<PartitionLease> B)> BalanceAsync()
    {
        await RefreshAsync("a");
        await RefreshAsync("b");
        return (await RefreshAsync("a"), await RefreshAsync("b"));
    }

    private async Task<List<PartitionLease>> RefreshAsync(string member)
    {
        var leases = new GroupLeases(CallCounter.Wrap(Groups, _calls), member, _options, _time);
        return (await leases.RefreshAsync(await Groups.ListAsync(null, Token), Token)).Leases;
    }

    private sealed class Handler : IEventHandler
    {
        public ConcurrentDictionary<string, bool> Groups { get; } = new();

        public bool Handles(ConsumerGroupSnapshot group) => true;

        public int BatchSize(ConsumerGroupSnapshot group) => 1;

        public ValueTask<IReadOnlyList<EventMessage>> HandleAsync(
            ConsumerGroupSnapshot group,
            IReadOnlyList<LoggedEvent> events,
            CancellationToken cancellationToken
        )
        {
            Groups[group.Group] = true;
            return new([]);
        }
    }

    private sealed class Silo : ILocalSiloDetails
    {
        public string Name => "silo";

        public string ClusterId => "test";

        public string DnsHostName => "localhost";

        public SiloAddress SiloAddress { get; } = SiloAddress.New(IPAddress.Loopback, 1, 1);

        public SiloAddress GatewayAddress => SiloAddress;
    }
}
