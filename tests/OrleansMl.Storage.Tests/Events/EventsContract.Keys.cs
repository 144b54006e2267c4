using OrleansMl.Core.Erasure;
using OrleansMl.Core.Learners;

namespace OrleansMl.Storage.Tests.Events;

// The store of the learners.
public abstract partial class EventsContract
{
    private IKeyStore Keys => Db.Get<IKeyStore>();

    [Fact]
    public async Task A_learner_reads_across_a_gap_that_is_longer_than_its_page()
    {
        var session = await OpenKeysAsync();
        await Log.PublishAsync(
            "in",
            [.. Enumerable.Range(0, 12).Select(i => Message($"{i}"))],
            Token
        );
        await EventErasure.RunAsync(Get<IDatabaseSearch>(), each => each.Position is not (6 or 7));
        await Keys.OpenAsync(session, Token);

        var page = await Keys.FetchAsync(session, from: 0, max: 2, withIds: true, Token);
        var rest = await Keys.FetchAsync(session, from: 8, max: 2, withIds: true, Token);

        Assert.Equal(["6", "7"], page.Events.Select(logged => logged.Message.Id));
        Assert.Empty(rest.Events);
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

    private async Task<RangeSession> OpenKeysAsync()
    {
        await TopicAsync(partitions: 1);
        await GroupAsync();
        var lease = Assert.Single(await Groups.AcquireAsync(Group, "me", Expiry, Token));
        var session = new RangeSession(lease, "session");
        await Keys.OpenAsync(session, Token);
        return session;
    }
}
