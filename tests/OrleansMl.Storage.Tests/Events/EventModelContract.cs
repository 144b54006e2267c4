using System.Data.Common;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Events;
using OrleansMl.Core.Operations;
using OrleansMl.Storage.Events;
using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Storage.Tests.Events;

/// <summary>Runs seeded operations on three silos, before and after an upgrade is finished, and compares the topic with a model.</summary>
public abstract class EventModelContract(DatabaseProvider provider, PostgresServer postgres)
    : DatabaseTest(provider, postgres)
{
    private const int Steps = 60;
    private const int FinishingStep = 20;

    private static readonly GroupId Group = new("in", "g");
    private static readonly TopicSpec Spec = new()
    {
        Partitions = 3,
        RetentionHours = 1,
        DedupeHours = 2,
    };

    private readonly TopicModel _model = new(Spec);
    private readonly List<string> _outputs = [];
    private readonly ShiftedClock _clock = new(TimeProvider.System);
    private ServiceProvider[] _silos = [];
    private Random _random = new(0);
    private int _nextId;
    private bool _isFinished;

    private IEventLog Log => Db.Get<IEventLog>();

    private Database Database => Db.Get<Database>();

    private EventMigration Migration => new(Database, Db.Get<EventRows>());

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task A_topic_equals_its_model_through_an_upgrade(int seed)
    {
        _random = new(seed);
        await using var first = Db.BuildSilo(1, _clock);
        await using var second = Db.BuildSilo(2, _clock);
        await using var behind = Db.BuildSilo(
            3,
            new ShiftedClock(_clock) { Shift = TimeSpan.FromSeconds(-5) }
        );
        _silos = [first, second, behind];
        await StartWithOpenUpgradeAsync();
        await Log.PutTopicAsync("out", new() { Partitions = 2 }, Token);
        await Get<IConsumerGroups>().PutAsync(Group, new(GroupKind.Consumer, new()), Token);
        var leases = await Get<IConsumerGroups>()
            .AcquireAsync(Group, "me", TimeSpan.FromHours(1), Token);

        for (var step = 0; step < Steps; step++)
        {
            if (step == FinishingStep)
                await FinishUpgradeAsync();

            await (
                _random.Next(10) switch
                {
                    < 4 => WriteConcurrentlyAsync(),
                    < 7 => ConsumeAsync(leases[_random.Next(leases.Count)]),
                    < 9 => TrimAsync(),
                    _ => FailAsync(),
                }
            );
            await CompareAsync();
        }

        while (await Migration.MoveSomeAsync(Token))
            await CompareAsync();
        Assert.Equal(0L, await RunAsync("SELECT count(*) FROM oml_event"));
        Assert.Equal(
            _outputs.Order(),
            (await ReadAllAsync("out", 2)).Select(each => each.Message.Id).Order()
        );
    }

    [Fact]
    public async Task A_topic_in_the_trash_is_moved_erased_restored_and_purged()
    {
        var resources = Get<IResourceRows>();
        ResourceRef topic = new(DeletionKinds.Topic, "in");
        await StartWithOpenUpgradeAsync();
        await Log.PublishAsync("in", CreateBatch(50), Token);
        await resources.TrashAsync(topic, Token);
        await FinishUpgradeAsync();

        while (await Migration.MoveSomeAsync(Token))
            continue;
        await EventErasure.RunAsync(Get<IDatabaseSearch>(), each => each.Message.Id == "7");
        await resources.RestoreAsync(topic, Token);
        var restored = await ReadAllAsync("in", Spec.Partitions);
        await resources.TrashAsync(topic, Token);
        await resources.PurgeAsync(topic, Token);

        Assert.Equal(49, restored.Count);
        Assert.Equal(0L, await RunAsync("SELECT count(*) FROM oml_block"));
    }

    private async Task StartWithOpenUpgradeAsync()
    {
        await RunAsync("UPDATE oml_migration SET version = -version WHERE version > 126");
        await Log.PutTopicAsync("in", Spec, Token);
    }

    private async Task FinishUpgradeAsync()
    {
        Assert.Equal(0L, await RunAsync("SELECT count(*) FROM oml_block"));
        Assert.NotEqual(0L, await RunAsync("SELECT count(*) FROM oml_event"));
        await Get<IClusterUpgrade>().FinishAsync(Token);
        _isFinished = true;
    }

    private async Task WriteConcurrentlyAsync()
    {
        var start = _random.Next(_model.All.Count() + 1);
        var erased = _model
            .All.Where((_, i) => _random.Next(100) == 0 || (i >= start && i < start + 40))
            .ToList();
        var erasedIds = erased.Select(each => each.Message.Id).ToHashSet();

        // Each request repeats some IDs with other keys: those of its rivals, and earlier ones.
        var batches = Enumerable
            .Range(0, 5)
            .Select(_ => CreateBatch(_random.Next(8) == 0 ? 500 : _random.Next(1, 20)))
            .ToList();
        batches = batches.ConvertAll<EventMessage[]>(batch =>
            [
                .. batch,
                .. new[] { _nextId - 1, _random.Next(_nextId), _random.Next(_nextId) }
                    .Select(id => CreateMessage($"{id}"))
                    .Where(message => !erasedIds.Contains(message.Id)),
            ]
        );

        var publishing = batches
            .Select(
                (batch, i) =>
                    Task.Run(() =>
                        _silos[i % 3]
                            .GetRequiredService<IEventLog>()
                            .PublishAsync("in", batch, Token)
                    )
            )
            .ToList();
        var reading = Task.Run(() => ReadAllAsync("in", Spec.Partitions));
        await Task.WhenAll([
            .. publishing,
            reading,
            Task.Run(
                () =>
                    EventErasure.RunAsync(Get<IDatabaseSearch>(), each =>
                        erasedIds.Contains(each.Message.Id)
                    ),
                Token
            ),
            _isFinished && _random.Next(3) == 0
                ? Task.Run(() => Migration.MoveSomeAsync(Token))
                : Task.CompletedTask,
        ]);

        _model.Erase(erased);
        Assert.Empty(_model.All.Select(Describe).Except((await reading).Select(Describe)));
        var receipts = (await Task.WhenAll(publishing)).SelectMany(each => each);
        _model.Publish(
            [.. batches.SelectMany(batch => batch).Zip(receipts)],
            await ReadAllAsync("in", Spec.Partitions)
        );
    }

    private async Task ConsumeAsync(PartitionLease lease)
    {
        var groups = Get<IConsumerGroups>();
        for (var fetches = _random.Next(1, 6); fetches > 0; fetches--)
        {
            // An acknowledgment reads the cursor in this way.
            Assert.Empty((await groups.FetchAsync(lease, max: 0, Token)).Events);

            var batch = await groups.FetchAsync(lease, _random.Next(1, 200), Token);
            var waiting = _model
                .Events[lease.Partition]
                .FindAll(each => each.Position >= _model.Offsets[lease.Partition]);
            Assert.Equal(
                waiting.Take(Math.Max(1, batch.Events.Count)).Select(Describe),
                batch.Events.Select(Describe)
            );
            EventCommit commit = new(batch.Position, batch.Position + batch.Events.Count)
            {
                OutputTopic = "out",
                Outputs =
                [
                    .. batch.Events.Select(each =>
                        each.Message with
                        {
                            Id = $"{each.Partition}-{each.Position}",
                        }
                    ),
                ],
            };

            if (batch.Events.Count > 0 && _random.Next(4) == 0)
            {
                await AssertFailsAsync("UPDATE", "oml_event_cursor", () =>
                    groups.CommitAsync(lease, commit, Token)
                );
                Assert.Equal(
                    _outputs.Count,
                    (await Log.GetTopicAsync("out", Token)).Partitions.Sum(each => each.Next)
                );
            }
            await groups.CommitAsync(lease, commit, Token);
            await groups.CommitAsync(lease, commit, Token);
            _outputs.AddRange(commit.Outputs.Select(output => output.Id));
            _model.Offsets[lease.Partition] = commit.Next;
        }
    }

    // No multiple of the step is close to the retention or to the deduplication window.
    private async Task TrimAsync()
    {
        _clock.Shift += TimeSpan.FromMinutes(45);
        await Task.WhenAll(
            _silos.Select(silo =>
                Task.Run(() => silo.GetRequiredService<IEventLog>().TrimAsync(Token))
            )
        );
        _model.Trim(_clock.GetUtcNow());
    }

    // Each transaction fails in its last statement.
    private async Task FailAsync()
    {
        await AssertFailsAsync("UPDATE", "oml_event_partition", () =>
            Log.PublishAsync("in", CreateBatch(300), Token)
        );
        if (_isFinished && await RunAsync("SELECT 1 FROM oml_event LIMIT 1") is not null)
            await AssertFailsAsync("INSERT", "oml_block", () => Migration.MoveSomeAsync(Token));
    }

    private async Task AssertFailsAsync(string change, string table, Func<Task> work)
    {
        var isSqlite = Database is SqliteDatabase;
        await RunAsync(
            isSqlite
                ? $"CREATE TRIGGER broken BEFORE {change} ON {table} BEGIN SELECT RAISE(ABORT, 'broken'); END"
                : $"ALTER TABLE {table} ADD CONSTRAINT broken CHECK (false) NOT VALID"
        );
        await Assert.ThrowsAnyAsync<DbException>(work);
        await RunAsync(
            isSqlite ? "DROP TRIGGER broken" : $"ALTER TABLE {table} DROP CONSTRAINT broken"
        );
    }

    private async Task CompareAsync()
    {
        // An erasure's search reads whole blocks, so it would find what a removal had left in one.
        List<LoggedEvent> stored = [];
        await Get<IDatabaseSearch>().ReadEventsAsync("in", stored.Add, Token);
        Assert.Equal(
            _model.All.Select(Describe),
            stored.OrderBy(each => (each.Partition, each.Position)).Select(Describe)
        );
        Assert.Equal(
            _model.Ends.Zip(_model.Events, (end, events) =>
                (end, events.Sum(each => (long)each.Message.Data.Length))
            ),
            (await Log.GetTopicAsync("in", Token)).Partitions.Select(each =>
                (each.Next, each.Bytes)
            )
        );
        if (stored.Count == 0)
            return;

        var chosen = _model.All.ElementAt(_random.Next(stored.Count));
        Assert.Equal(
            Describe(chosen),
            Describe((await Log.FindAsync("in", chosen.Message.Id, Token))!)
        );

        var since = await Log.ResolveCursorAsync("in", $"{chosen.PublishedAt:O}", Token);
        Assert.Equal(
            _model.Events.Zip(_model.Ends, (events, end) =>
                events.Find(each => each.PublishedAt >= chosen.PublishedAt)?.Position ?? end
            ),
            since.Next
        );
        Assert.Equal(
            _model.Events.Max(events =>
                events
                    .FindLast(each => each.Position < since.Next[each.Partition])
                    ?.PublishedAt.UtcTicks
                ?? 0
            ),
            since.Watermark
        );

        var max = _random.Next(1, 300);
        var (ordered, _) = await Log.ReadInOrderAsync("in", new(since.Next), max, Token);
        var rest = Array.ConvertAll(_model.Events, events => new Queue<LoggedEvent>(
            events.Where(each => each.Position >= since.Next[each.Partition])
        ));
        Assert.Equal(Math.Min(max, rest.Sum(events => events.Count)), ordered.Count);
        foreach (var each in ordered)
        {
            Assert.Equal(
                rest.Where(events => events.Count > 0).Min(events => events.Peek().PublishedAt),
                each.PublishedAt
            );
            Assert.Equal(Describe(rest[each.Partition].Dequeue()), Describe(each));
        }
    }

    private async Task<List<LoggedEvent>> ReadAllAsync(string topic, int partitions)
    {
        List<LoggedEvent> all = [];
        TopicPosition position = new(new long[partitions]);
        while (
            await Log.ReadAsync(topic, position, 500, Token) is var (events, next)
            && next != position
        )
        {
            all.AddRange(events);
            position = next;
        }
        return all;
    }

    private EventMessage[] CreateBatch(int count) =>
        [.. Enumerable.Range(0, count).Select(_ => CreateMessage($"{_nextId++}"))];

    private EventMessage CreateMessage(string id) =>
        new()
        {
            Id = id,
            Key = _random.Next(4) == 0 ? null : $"ключ {_random.Next(20)}",
            Type = _random.Next(5) == 0 ? "" : $"{_random.Next(2)}",
            Data = _random.GetItems<byte>(
                [0, 7, 255],
                _random.Next(200) == 0 ? 40_000 : _random.Next(60)
            ),
            IsJson = false,
        };

    private static string Describe(LoggedEvent each) =>
        $"{each.Partition}-{each.Position} {each.PublishedAt:O} {each.Message.Id} {each.Message.Key ?? "-"} '{each.Message.Type}' {System.IO.Hashing.XxHash3.HashToUInt64(each.Message.Data.Span)}";

    private Task<object?> RunAsync(string sql) => Database.ScalarAsync("test", sql, Token);

    private sealed class ShiftedClock(TimeProvider inner) : TimeProvider
    {
        public TimeSpan Shift { get; set; }

        public override DateTimeOffset GetUtcNow() => inner.GetUtcNow() + Shift;
    }
}
