using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Events;

namespace OrleansMl.Storage.Tests.Events;

// The calls that cover all of a member's groups at once.
public abstract partial class EventsContract
{
    [Fact]
    public async Task A_renewal_extends_only_the_members_own_leases_in_the_given_groups()
    {
        await TopicAsync();
        await GroupAsync();
        var other = new GroupId("in", "other");
        await Groups.PutAsync(other, new(GroupKind.Consumer, new ConsumerGroupSpec()), Token);
        await Groups.AcquireAsync(Group, "silent", Expiry, Token);
        await Groups.AcquireAsync(Group, "me", Expiry, Token);
        await Groups.AcquireAsync(other, "me", Expiry, Token);
        await Groups.RenewAsync([Group], "silent", -Expiry, Token);
        Assert.Empty(await Groups.RenewAsync([Group, other], "me", -Expiry, Token));

        var members = await Groups.RenewAsync([Group], "me", Expiry, Token);

        Assert.Equal(["me"], members[Group]);
        Assert.Empty(members[other]);
    }

    [Fact]
    public async Task A_lease_is_pending_while_it_has_events_or_dead_letters_to_retry()
    {
        await TopicAsync(partitions: 1);
        await GroupAsync();
        var lease = Assert.Single(await Groups.AcquireAsync(Group, "me", Expiry, Token));
        Assert.Empty(await Groups.ListPendingAsync("me", Token));

        await Log.PublishAsync("in", [Message("1")], Token);
        Assert.Equal([lease], await Groups.ListPendingAsync("me", Token));
        Assert.Empty(await Groups.ListPendingAsync("another", Token));

        var failed = Assert.Single((await Groups.FetchAsync(lease, 1, Token)).Events);
        await Groups.CommitAsync(
            lease,
            new EventCommit(0, 1) { Dead = [new FailedEvent(failed, 1, "invalid")] },
            Token
        );
        Assert.Empty(await Groups.ListPendingAsync("me", Token));

        await Groups.RetryDeadAsync(Group, [], Token);
        Assert.Equal([lease], await Groups.ListPendingAsync("me", Token));
    }
}
