using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Events;
using OrleansMl.Learners.Stores;
using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Events;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Learners.Tests.Stores;

public abstract partial class KeyStoreContract(DatabaseProvider provider, PostgresServer postgres)
    : DatabaseTest(provider, postgres)
{
    private static readonly GroupId Group = new("in", "g");

    private IEventLog Log => Db.Get<IEventLog>();

    private IConsumerGroups Groups => Db.Get<IConsumerGroups>();

    protected IKeyStore Keys => Db.Get<IKeyStore>();

    [Fact]
    public async Task A_learner_reads_across_a_gap_that_is_longer_than_its_page()
    {
        var session = await OpenKeysAsync();
        await Log.PublishAsync(
            "in",
            [
                .. Enumerable
                    .Range(0, 12)
                    .Select(i => new EventMessage
                    {
                        Id = $"{i}",
                        Type = "t",
                        Data = "1"u8.ToArray(),
                    }),
            ],
            Token
        );
        await EventErasure.RunAsync(Get<IDatabaseSearch>(), each => each.Position is not (6 or 7));
        await Keys.OpenAsync(session, Token);

        var page = await Keys.FetchAsync(session, from: 0, max: 2, withIds: true, Token);
        var rest = await Keys.FetchAsync(session, from: 8, max: 2, withIds: true, Token);

        Assert.Equal(
            ["6", "7"],
            page.Blocks.SelectMany(block => block).Select(logged => logged.Message.Id)
        );
        Assert.Empty(rest.Blocks);
        Assert.Equal(12, rest.End);
    }

    [Fact]
    public async Task A_learner_checkpoint_inserts_replaces_and_deletes_keys()
    {
        var session = await OpenKeysAsync();

        await CommitAsync(Enumerable.Range(0, 450).Select(key => Key(key, events: 1)));
        await CommitAsync([Key(1, events: 2)]);
        await CommitAsync([Key(2, events: 0)]);

        var found = await Keys.LoadAsync(session, ["1", "2", "449", "unknown"], Token);
        Assert.Equal(2, found.Count);
        Assert.Equal([2], found["1"]);
        Assert.Equal([1], found["449"]);
        Assert.Equal(449, (await Keys.OpenAsync(session, Token)).Keys);

        static (StoredKey, byte[]) Key(int key, byte events) =>
            (new($"{key}", events, Gain: 0.5, ArrivalTicks: 0), [events]);

        Task CommitAsync(IEnumerable<(StoredKey, byte[])> keys) =>
            Keys.CommitAsync(session, new(0, 0), "{}", keys, resets: null, Token);
    }

    [Fact]
    public async Task The_best_and_the_worst_keys_are_listed_in_order()
    {
        var session = await OpenKeysAsync();
        var keys = Enumerable
            .Range(-3, 7)
            .Select(gain =>
                (new StoredKey($"{gain + 3}", 1, gain, 0) { IsNew = true }, new byte[1])
            );
        await Keys.CommitAsync(session, new(0, 0), "{}", keys, resets: null, Token);

        var best = await Keys.ListTopAsync(session.Lease, isWorst: false, max: 2, Token);
        var worst = await Keys.ListTopAsync(session.Lease, isWorst: true, max: 9, Token);

        Assert.Equal([3, 2], best.Select(key => key.Gain));
        Assert.Equal([-3, -2, -1], worst.Select(key => key.Gain));
    }

    protected async Task<RangeSession> OpenKeysAsync()
    {
        await Log.PutTopicAsync("in", new TopicSpec { Partitions = 1 }, Token);
        await Groups.PutAsync(
            Group,
            new GroupDocument(GroupKind.Consumer, new ConsumerGroupSpec()),
            Token
        );
        var lease = Assert.Single(
            await Groups.AcquireAsync(Group, "me", TimeSpan.FromMinutes(5), Token)
        );
        var session = new RangeSession(lease, "session");
        await Keys.OpenAsync(session, Token);
        return session;
    }
}
