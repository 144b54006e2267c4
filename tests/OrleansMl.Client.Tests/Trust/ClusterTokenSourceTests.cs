using OrleansMl.Client.Trust;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Client.Tests.Trust;

/// <summary>A token is requested once, renewed in the background before it expires, and never sent after expiry.</summary>
public sealed class ClusterTokenSourceTests : IDisposable
{
    private readonly StepClock _time = new();
    private readonly List<TaskCompletionSource<ClusterTokenResponse>> _asked = [];
    private readonly ClusterTokenSource _tokens;

    public ClusterTokenSourceTests() =>
        _tokens = new ClusterTokenSource(
            _ =>
            {
                var asked = new TaskCompletionSource<ClusterTokenResponse>();
                _asked.Add(asked);
                return asked.Task;
            },
            _time
        );

    public void Dispose() => _tokens.Dispose();

    private static ClusterTokenResponse Answer(string token) =>
        new()
        {
            Token = token,
            Subject = "shop",
            Permissions = "predict",
            Models = ["*"],
            ExpiresAt = DateTimeOffset.UnixEpoch,
            ExpiresInSeconds = 300,
        };

    private ValueTask<string> GetAsync() => _tokens.GetAsync(TestContext.Current.CancellationToken);

    [Fact]
    public async Task Concurrent_calls_wait_for_one_token()
    {
        var first = GetAsync().AsTask();
        var second = GetAsync().AsTask();
        _asked.Single().SetResult(Answer("a"));

        Assert.Equal(["a", "a"], await Task.WhenAll(first, second));
        Assert.Equal("a", await GetAsync());
        Assert.Single(_asked);
    }

    [Fact]
    public async Task The_next_token_is_fetched_in_the_background_and_an_expired_one_is_not_sent()
    {
        var first = GetAsync().AsTask();
        _asked[0].SetResult(Answer("a"));
        await first;
        _time.Advance(TimeSpan.FromSeconds(201));

        var during = GetAsync();
        Assert.True(during.IsCompleted);
        Assert.Equal("a", await during);
        Assert.Equal("a", await GetAsync());
        Assert.Equal(2, _asked.Count);
        _asked[1].SetResult(Answer("b"));
        Assert.Equal("b", await GetAsync());

        _time.Advance(TimeSpan.FromSeconds(299));
        var late = GetAsync().AsTask();
        Assert.False(late.IsCompleted);
        _asked[2].SetResult(Answer("c"));
        Assert.Equal("c", await late);
    }

    [Fact]
    public async Task A_gateway_that_is_unavailable_is_an_error_only_when_the_token_is_old()
    {
        var first = GetAsync().AsTask();
        _asked[0].SetResult(Answer("a"));
        await first;
        _time.Advance(TimeSpan.FromSeconds(201));
        Assert.Equal("a", await GetAsync());
        _asked[1].SetException(new OrleansMlException("away"));
        Assert.Equal("a", await GetAsync());

        _time.Advance(TimeSpan.FromSeconds(100));
        var late = GetAsync().AsTask();
        _asked[^1].SetException(new OrleansMlException("away"));
        await Assert.ThrowsAsync<OrleansMlException>(() => late);
    }

    [Fact]
    public async Task Concurrent_calls_share_a_failure_that_is_cached_briefly()
    {
        var calls = Enumerable.Range(0, 3).Select(_ => GetAsync().AsTask()).ToList();
        _asked.Single().SetException(new OrleansMlException("away"));

        foreach (var call in calls)
            await Assert.ThrowsAsync<OrleansMlException>(() => call);
        await Assert.ThrowsAsync<OrleansMlException>(() => GetAsync().AsTask());
        Assert.Single(_asked);

        _time.Advance(TimeSpan.FromSeconds(2));
        var later = GetAsync().AsTask();
        _asked[1].SetResult(Answer("a"));
        Assert.Equal("a", await later);
    }

    [Fact]
    public async Task A_cancelled_call_does_not_cancel_the_token_request_of_other_calls()
    {
        using var limit = new CancellationTokenSource();
        var hasty = _tokens.GetAsync(limit.Token).AsTask();
        var patient = GetAsync().AsTask();

        await limit.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => hasty);
        _asked.Single().SetResult(Answer("a"));
        Assert.Equal("a", await patient);
    }

    private sealed class StepClock : TimeProvider
    {
        private long _now;

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => _now;

        public void Advance(TimeSpan by) => _now += by.Ticks;
    }
}
