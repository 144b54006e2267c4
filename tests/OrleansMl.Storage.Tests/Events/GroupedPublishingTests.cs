using System.Data.Common;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Orleans.Runtime;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Events;
using OrleansMl.Core.Operations;
using OrleansMl.Storage.Events;
using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Storage.Tests.Events;

public sealed class GroupedPublishingTests(PostgresServer postgres)
    : DatabaseTest(DatabaseProvider.PostgreSql, postgres)
{
    private const string Waiting =
        "FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'";

    private readonly FakeTimeProvider _time = new();

    private static EventMessage[] LargeBatch =>
        [.. Enumerable.Range(0, 500).Select(i => Message($"{i}"))];

    [Fact]
    public async Task Waiting_requests_share_a_commit_in_order_without_the_invalid_canceled_and_excess_ones()
    {
        await using var silo = await StartAsync(_time, maxBacklog: 4);
        using var cancel = new CancellationTokenSource();
        await using var blocker = await BlockAsync(silo);
        var z = PublishAsync(silo, Message("z"));
        var invalid = PublishAsync(silo, Message("a"), Message("broken", "{"));
        var canceled = Writer(silo).PublishAsync("in", [Message("canceled")], cancel.Token);
        var overlapping = PublishAsync(silo, Message("b"), Message("z"), Message("a"));
        var excess = PublishAsync(silo, Message("excess"));
        var repeated = PublishAsync(silo, Message("first"));

        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => canceled);
        await blocker.CloseAsync();

        await Assert.ThrowsAsync<InvalidInputException>(() => invalid);
        await Assert.ThrowsAsync<OverloadedException>(() => excess);
        Assert.Equal(
            [(1L, false), (2, false), (1, true), (3, false), (0, true)],
            (await Task.WhenAll(z, overlapping, repeated)).SelectMany(
                receipts => receipts,
                (_, receipt) => (receipt.Position, receipt.Duplicate)
            )
        );
        Assert.Equal("first z b a", await ListAsync());
        Assert.Equal(2L, await RunAsync("SELECT count(DISTINCT xmin::text) FROM oml_block"));
    }

    [Fact]
    public async Task A_follower_gets_its_silos_events_as_a_read_would_and_is_woken_for_any_others()
    {
        await using var silo = await StartAsync(_time);
        List<LoggedEvent> taken = [];
        var follower = new TopicFollower("in", events =>
        {
            taken.AddRange(events);
            return events[0].Message.Id != "declined";
        });
        silo.GetRequiredService<EventSignals>().Add(follower);
        var log = silo.GetRequiredService<IEventLog>();
        var start = await log.ResolveAsync("in", "latest", Token);

        var woken = follower.NextAsync();
        await PublishAsync(silo, Message("a"), Message("b", "2"));
        Assert.False(woken.IsCompleted);
        await PublishAsync(silo, Message("declined"));
        Assert.True(woken.IsCompleted);
        Assert.Equal(
            (await log.ReadAsync("in", start, 10, Token)).Events.Select(Describe),
            taken.Select(Describe)
        );

        woken = follower.NextAsync();
        await PublishAsync(silo, Message("a"), Message("c"));
        Assert.True(woken.IsCompleted);
        Assert.Equal(3, taken.Count);

        static object Describe(LoggedEvent each) =>
            (
                each with
                {
                    Message = each.Message with { Data = default },
                },
                Encoding.UTF8.GetString(each.Message.Data.Span)
            );
    }

    [Fact]
    public async Task A_request_that_the_database_rejects_fails_alone()
    {
        await using var silo = await StartAsync(_time);
        await RunAsync("ALTER TABLE oml_event_id ADD CHECK (event_id <> 'bad')");
        await using var blocker = await BlockAsync(silo);
        var before = PublishAsync(silo, Message("a"));
        var bad = PublishAsync(silo, Message("with-bad"), Message("bad"));
        var repeated = PublishAsync(silo, Message("first"));
        var notUnicode = PublishAsync(silo, Message("\ud800"));
        var after = PublishAsync(silo, Message("b"));

        await blocker.CloseAsync();

        await Assert.ThrowsAsync<Npgsql.PostgresException>(() => bad);
        await Assert.ThrowsAsync<InvalidCastException>(() => notUnicode);
        await Task.WhenAll(before, after);
        Assert.True((await repeated)[0].Duplicate);
        Assert.Equal("first a b", await ListAsync());
    }

    [Fact]
    public async Task Nothing_is_acknowledged_or_announced_until_a_synchronous_commit_succeeds()
    {
        await using var silo = await StartAsync(TimeProvider.System);
        await RunAsync(
            """
            CREATE FUNCTION pause() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
                ASSERT current_setting('synchronous_commit') = 'on';
                PERFORM pg_advisory_xact_lock(1);
                RETURN NULL;
            END $$;
            CREATE CONSTRAINT TRIGGER pause AFTER INSERT ON oml_block INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION pause()
            """
        );
        await using var blocker = await LockAsync("SELECT pg_advisory_xact_lock(1)");
        var signal = silo.GetRequiredService<EventSignals>().NextAsync("in");
        Task[] calls = [PublishAsync(silo, Message("a")), PublishAsync(silo, Message("b"))];
        await UntilWaitingAsync();

        await RunAsync($"SELECT count(pg_terminate_backend(pid, 60000)) {Waiting}");
        await UntilWaitingAsync();
        Assert.DoesNotContain([signal, .. calls], task => task.IsCompleted);
        await blocker.CloseAsync();

        await Task.WhenAll([signal, .. calls]);
        Assert.Equal(2L, await RunAsync("SELECT sum(count) FROM oml_block"));
    }

    [Fact]
    public async Task A_fence_rejects_both_the_running_group_and_the_waiting_one()
    {
        await using var silo = await StartAsync(TimeProvider.System);
        await using var successor = Db.BuildSilo(2);
        await using var blocker = await BlockAsync(silo);
        Task[] calls = [PublishAsync(silo, Message("a")), PublishAsync(silo, Message("b"))];
        var address = silo.GetRequiredService<ILocalSiloDetails>().SiloAddress.ToParsableString();

        await successor.GetRequiredService<ISiloFence>().FenceAsync([address], Token);
        await blocker.CloseAsync();

        foreach (var call in calls)
            await Assert.ThrowsAsync<UnavailableException>(() => call);
        await Assert.ThrowsAsync<UnavailableException>(() => PublishAsync(silo, LargeBatch));
        await PublishAsync(successor, Message("b"));
        Assert.Equal("b", await ListAsync());
    }

    [Theory]
    [InlineData("", "")]
    [InlineData("max_prepared_statements = 100", "")]
    [InlineData("max_prepared_statements = 100", "Max Auto Prepare=100")]
    public async Task Silos_that_share_the_sessions_of_PgBouncer_keep_each_keys_order(
        string poolerSetting,
        string siloSetting
    )
    {
        await using var bouncer = await PgBouncer.StartAsync(
            Db.Options.Database.ConnectionString,
            "transaction",
            $"default_pool_size = 2\n{poolerSetting}"
        );
        Db.Options.Database.ConnectionString = $"{bouncer.ConnectionString};{siloSetting}";
        await using var first = await StartAsync(TimeProvider.System);
        await using var second = Db.BuildSilo(2);

        await Task.WhenAll(Enumerable.Range(0, 8).Select(PublishInTurnAsync));

        var (events, _) = await Get<IEventLog>().ReadAsync("in", new([0, 0, 0, 0]), 1_000, Token);
        Assert.Equal(
            Enumerable.Repeat("0123456789", 8),
            events.GroupBy(
                e => e.Message.Key,
                e => e.Message.Id[^1],
                (_, ids) => string.Concat(ids)
            )
        );
        Assert.DoesNotContain(await PublishAsync(first, LargeBatch), receipt => receipt.Duplicate);

        async Task PublishInTurnAsync(int key)
        {
            for (var i = 0; i < 10; i++)
            {
                var message = Message($"{key}-{i}") with { Key = $"{key}" };
                var both = await Task.WhenAll(
                    PublishAsync(first, message),
                    PublishAsync(second, message)
                );
                Assert.Single(both, receipts => receipts[0].Duplicate);
            }
        }
    }

    private static EventMessage Message(string id, string data = "1") =>
        new()
        {
            Id = id,
            Key = "key",
            Data = Encoding.UTF8.GetBytes(data),
        };

    private static EventWriter Writer(ServiceProvider silo) =>
        silo.GetRequiredService<EventWriter>();

    private static Task<IReadOnlyList<EventReceipt>> PublishAsync(
        ServiceProvider silo,
        params EventMessage[] events
    ) => Writer(silo).PublishAsync("in", events, Token);

    private async Task<ServiceProvider> StartAsync(TimeProvider time, long maxBacklog = 1_000)
    {
        await Get<IEventLog>().PutTopicAsync("in", new() { MaxBacklog = maxBacklog }, Token);
        await Get<IConsumerGroups>()
            .PutAsync(new("in", "g"), new(GroupKind.Consumer, new()), Token);
        return Db.BuildSilo(1, time);
    }

    /// <summary>Publishes the event "first", and keeps its transaction waiting until the returned connection is closed.</summary>
    private async Task<DbConnection> BlockAsync(ServiceProvider silo)
    {
        var blocker = await LockAsync("SELECT 1 FROM oml_event_partition FOR UPDATE");
        _ = PublishAsync(silo, Message("first"));
        await UntilWaitingAsync();
        return blocker;
    }

    private async Task<DbConnection> LockAsync(string select)
    {
        var connection = await Get<Database>().OpenAsync(Token);
        await connection.RunAsync(
            $"BEGIN; SET LOCAL idle_in_transaction_session_timeout = 0; {select}",
            Token
        );
        return connection;
    }

    private async Task UntilWaitingAsync()
    {
        while (await RunAsync($"SELECT 1 {Waiting}") is null)
            await RunAsync("SELECT pg_sleep(0.01)");
    }

    private async Task<string> ListAsync()
    {
        var (events, _) = await Get<IEventLog>().ReadAsync("in", new([0, 0, 0, 0]), 1_000, Token);
        return string.Join(' ', events.Select(each => each.Message.Id));
    }

    private Task<object?> RunAsync(string sql) => Get<Database>().ScalarAsync("test", sql, Token);
}
