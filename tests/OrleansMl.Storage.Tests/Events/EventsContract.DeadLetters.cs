using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Events;

namespace OrleansMl.Storage.Tests.Events;

public abstract partial class EventsContract
{
    [Fact]
    public async Task A_dead_letter_keeps_event_and_error_and_is_tried_again_or_discarded()
    {
        await TopicAsync(partitions: 1);
        await Log.PutTopicAsync("out", new TopicSpec { Partitions = 1 }, Token);
        await GroupAsync();
        await Log.PublishAsync("in", [Message("1"), Message("2")], Token);
        var lease = Assert.Single(await Groups.AcquireAsync(Group, "me", Expiry, Token));
        var batch = await Groups.FetchAsync(lease, 9, Token);
        Assert.Equal(1, await Groups.FailAsync(lease, 0, "first", true, Token));
        Assert.Equal(1, await Groups.FailAsync(lease, 0, "away", false, Token));
        Assert.Equal(2, await Groups.FailAsync(lease, 0, "second", true, Token));
        await Groups.CommitAsync(
            lease,
            new EventCommit(0, 2)
            {
                Dead = [.. batch.Events.Select(e => new FailedEvent(e, 2, "second"))],
            },
            Token
        );
        var dead = await Groups.ListDeadAsync(Group, 0, 10, Token);
        Assert.Equal(["1", "2"], dead.Select(letter => letter.Event.Message.Id));
        Assert.All(dead, letter => Assert.Equal((2, "second"), (letter.Tries, letter.Error)));

        Assert.Equal(1, await Groups.RetryDeadAsync(Group, [new EventPosition(0, 1)], Token));
        var retried = Assert.Single((await Groups.FetchAsync(lease, 9, Token)).Retried);
        var commit = new EventCommit(2, 2)
        {
            OutputTopic = "out",
            Outputs = [Message("o-2")],
            Retried = [retried.Position],
        };
        await Groups.CommitAsync(lease, commit, Token);
        await Assert.ThrowsAsync<StaleAttemptException>(() =>
            Groups.CommitAsync(lease, commit, Token)
        );
        Assert.Equal(1, await Groups.DiscardDeadAsync(Group, [], Token));

        Assert.Empty(await Groups.ListDeadAsync(Group, 0, 10, Token));
        Assert.Equal(1, await CountAsync("out"));
    }

    [Fact]
    public async Task An_error_with_characters_that_a_database_rejects_is_stored_with_replacements()
    {
        await TopicAsync(partitions: 1);
        await GroupAsync();
        await Log.PublishAsync("in", [Message("1")], Token);
        var lease = Assert.Single(await Groups.AcquireAsync(Group, "me", Expiry, Token));
        var letter = (await Groups.FetchAsync(lease, 9, Token)).Events[0];
        // The cut goes through the last pair that is kept.
        var error = "no member '\0':" + string.Concat(Enumerable.Repeat("😀", 1_000));

        await Groups.FailAsync(lease, 0, error, true, Token);
        var failed = (await Groups.GetAsync(Group, Token)).Partitions[0].LastError;
        await Groups.CommitAsync(
            lease,
            new EventCommit(0, 1) { Dead = [new FailedEvent(letter, 1, error)] },
            Token
        );
        var paused = await Groups.SetPausedAsync(Group, true, error, Token);

        var dead = Assert.Single(await Groups.ListDeadAsync(Group, 0, 10, Token));
        Assert.StartsWith("no member '\uFFFD':😀", dead.Error, StringComparison.Ordinal);
        Assert.EndsWith("😀\uFFFD…", dead.Error, StringComparison.Ordinal);
        Assert.Equal((dead.Error, dead.Error), (failed, paused.Reason));
    }

    [Fact]
    public async Task A_retried_dead_letter_that_fails_again_is_a_dead_letter_again()
    {
        await TopicAsync(partitions: 1);
        await GroupAsync();
        await Log.PublishAsync("in", [Message("1")], Token);
        var lease = Assert.Single(await Groups.AcquireAsync(Group, "me", Expiry, Token));
        var letter = (await Groups.FetchAsync(lease, 9, Token)).Events[0];
        await Groups.CommitAsync(
            lease,
            new EventCommit(0, 1) { Dead = [new FailedEvent(letter, 1, "a")] },
            Token
        );
        await Groups.RetryDeadAsync(Group, [], Token);

        await Groups.CommitAsync(
            lease,
            new EventCommit(1, 1) { Dead = [new FailedEvent(letter, 2, "b")] },
            Token
        );

        var dead = Assert.Single(await Groups.ListDeadAsync(Group, 0, 10, Token));
        Assert.Equal((2, "b", false), (dead.Tries, dead.Error, dead.Retrying));
        Assert.Empty((await Groups.FetchAsync(lease, 9, Token)).Retried);
    }

    [Fact]
    public async Task Dead_letters_are_removed_when_a_moved_group_consumes_them_again()
    {
        await TopicAsync(partitions: 1);
        await GroupAsync();
        await Log.PublishAsync("in", [Message("1"), Message("2"), Message("3")], Token);
        var lease = Assert.Single(await Groups.AcquireAsync(Group, "me", Expiry, Token));
        var events = (await Groups.FetchAsync(lease, 9, Token)).Events;
        await Groups.CommitAsync(
            lease,
            new EventCommit(0, 3) { Dead = [.. events.Select(e => new FailedEvent(e, 1, "x"))] },
            Token
        );

        await Groups.SeekAsync(Group, "1", recompute: false, Token);
        await Groups.RetryDeadAsync(Group, [], Token);

        var again = Assert.Single(await Groups.AcquireAsync(Group, "me", Expiry, Token));
        var batch = await Groups.FetchAsync(again, 9, Token);
        Assert.Equal(["1"], batch.Retried.Select(e => e.Message.Id));
        Assert.Equal(["2", "3"], batch.Events.Select(e => e.Message.Id));
    }
}
