using System.Threading.Channels;
using Microsoft.Extensions.Time.Testing;
using OrleansMl.Contracts;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Tests.Operations;

public sealed class GroupedWritesTests(PostgresServer postgres)
    : DatabaseTest(DatabaseProvider.PostgreSql, postgres)
{
    private readonly FakeTimeProvider _time = new();
    private readonly Channel<Attempt> _attempts = Channel.CreateUnbounded<Attempt>();

    private GroupedWrites<int, char, char> Writes =>
        field ??= new(Get<Database>(), _time, "test", maxSize: 100, async (_, _, items, token) =>
        {
            var attempt = new Attempt(string.Concat(items), new(), token);
            _attempts.Writer.TryWrite(attempt);
            await attempt.End.Task.WaitAsync(token);
            return [.. items];
        })
        {
            PauseClock = _time,
            MaxItems = 3,
            Capacity = (1000, "full"),
        };

    [Fact]
    public async Task A_lone_caller_never_waits_for_a_timer_even_if_commits_are_slow()
    {
        foreach (var item in "abc")
        {
            var write = Writes.WriteAsync(0, item, 1, Token);
            var attempt = await ExpectAsync($"{item}");
            _time.Advance(TimeSpan.FromMilliseconds(100));
            attempt.End.SetResult();
            Assert.Equal(item, await write);
        }
    }

    [Fact]
    public async Task A_group_continues_without_a_canceled_caller_and_is_abandoned_with_its_last()
    {
        using var early = new CancellationTokenSource();
        using var late = new CancellationTokenSource();
        _ = Writes.WriteAsync(0, 'a', 1, Token);
        var first = await ExpectAsync("a");
        _ = Writes.WriteAsync(0, 'b', 50, early.Token);
        _ = Writes.WriteAsync(0, 'c', 50, late.Token);
        var next = Writes.WriteAsync(0, 'd', 500, Token);
        first.End.SetResult();
        var shared = await ExpectAsync("bc");

        await early.CancelAsync();
        shared.End.SetException(new Npgsql.NpgsqlException("lost", new TimeoutException()));
        var retry = await ExpectAsync("c");
        Assert.False(retry.CancellationToken.IsCancellationRequested);
        await late.CancelAsync();

        (await ExpectAsync("d")).End.SetResult();
        Assert.True(retry.CancellationToken.IsCancellationRequested);
        Assert.Equal('d', await next);
    }

    [Fact]
    public async Task A_stalled_group_blocks_neither_other_keys_nor_its_own_for_long()
    {
        var slow = Writes.WriteAsync(0, 'a', 1, Token);
        var stalled = await ExpectAsync("a");
        var behind = Writes.WriteAsync(0, 'b', 1, Token);
        var other = Writes.WriteAsync(1, 'c', 1, Token);
        (await ExpectAsync("c")).End.SetResult();
        await other;

        while (_attempts.Reader.Count == 0)
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            await Task.Yield();
        }

        (await ExpectAsync("b")).End.SetResult();
        await behind;
        stalled.End.SetResult();
        Assert.Equal('a', await slow);
    }

    [Fact]
    public async Task Waiting_items_share_a_group_unless_it_is_full_or_they_are_canceled_or_alone()
    {
        using var caller = new CancellationTokenSource();
        _ = Writes.WriteAsync(0, 'a', 1, Token);
        var first = await ExpectAsync("a");
        var canceled = Writes.WriteAsync(0, 'x', 1, caller.Token);
        Task<char>[] rest =
        [
            .. "bcdeFGh".Select(item => Writes.WriteAsync(0, item, 1, char.IsUpper(item), Token)),
        ];

        await caller.CancelAsync();
        first.End.SetResult();

        foreach (var group in "bcd e F G h".Split(' '))
            (await ExpectAsync(group)).End.SetResult();
        Assert.Equal("bcdeFGh", string.Concat(await Task.WhenAll(rest)));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => canceled);
    }

    [Fact]
    public async Task A_rejected_item_fails_alone_but_an_outage_fails_its_group_at_once()
    {
        _ = Writes.WriteAsync(0, 'a', 1, Token);
        var first = await ExpectAsync("a");
        Task<char>[] writes = [.. "bcde".Select(item => Writes.WriteAsync(0, item, 50, Token))];
        first.End.SetResult();

        (await ExpectAsync("bc")).End.SetException(new InvalidInputException("bad"));
        (await ExpectAsync("b")).End.SetException(new InvalidInputException("bad"));
        (await ExpectAsync("c")).End.SetResult();
        (await ExpectAsync("de")).End.SetException(new UnavailableException("offline"));

        await Assert.ThrowsAsync<InvalidInputException>(() => writes[0]);
        Assert.Equal('c', await writes[1]);
        foreach (var write in writes[2..])
            await Assert.ThrowsAsync<UnavailableException>(() => write);
    }

    [Fact]
    public async Task A_full_queue_rejects_items_until_it_has_capacity()
    {
        var large = Writes.WriteAsync(0, 'a', 2000, Token);
        var first = await ExpectAsync("a");

        await Assert.ThrowsAsync<OverloadedException>(() => Writes.WriteAsync(0, 'b', 1, Token));
        first.End.SetResult();
        await large;

        var later = Writes.WriteAsync(0, 'c', 1000, Token);
        (await ExpectAsync("c")).End.SetResult();
        Assert.Equal('c', await later);
    }

    private async Task<Attempt> ExpectAsync(string items)
    {
        var next = _attempts.Reader.ReadAsync(Token).AsTask();
        var attempt = await next.WaitAsync(TimeSpan.FromMinutes(1), TimeProvider.System, Token);
        Assert.Equal(items, attempt.Items);
        return attempt;
    }

    private sealed record Attempt(
        string Items,
        TaskCompletionSource End,
        CancellationToken CancellationToken
    );
}
