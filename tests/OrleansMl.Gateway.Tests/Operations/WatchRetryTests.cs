using Microsoft.Extensions.Time.Testing;
using OrleansMl.Contracts;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Gateway.Tests.Operations;

public sealed class WatchRetryTests
{
    private readonly List<int> _retries = [];

    [Fact]
    public async Task Progress_restarts_the_count_of_retries()
    {
        var time = new FakeTimeProvider();
        var retry = new WatchRetry(3, time, (_, number) => _retries.Add(number));
        var calls = 0;

        var watch = retry
            .ExecuteAsync(
                _ =>
                {
                    if (++calls == 3)
                        retry.Reset();
                    throw new UnavailableException("The silo has left.");
                },
                TestContext.Current.CancellationToken
            )
            .AsTask();
        while (!watch.IsCompleted)
        {
            time.Advance(TimeSpan.FromSeconds(1));
            await Task.Yield();
        }

        await Assert.ThrowsAsync<UnavailableException>(() => watch);
        Assert.Equal([1, 2, 1, 2, 3], _retries);
    }

    [Fact]
    public async Task A_missing_run_is_not_retried()
    {
        var retry = new WatchRetry(3, TimeProvider.System, (_, number) => _retries.Add(number));

        await Assert.ThrowsAsync<NotFoundException>(async () =>
            await retry.ExecuteAsync(
                _ => throw new NotFoundException("No such run."),
                TestContext.Current.CancellationToken
            )
        );

        Assert.Empty(_retries);
    }
}
