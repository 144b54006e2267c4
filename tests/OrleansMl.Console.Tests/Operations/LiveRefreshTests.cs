using Microsoft.Extensions.Hosting.Internal;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;
using OrleansMl.Console.Operations;

namespace OrleansMl.Console.Tests.Operations;

public sealed class LiveRefreshTests
{
    private readonly FakeTimeProvider _time = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Pages_share_one_read_per_refresh()
    {
        var clock = CreateClock();
        var reads = 0;

        var (first, second) = (
            await RefreshAsync(clock, pages: 3),
            await RefreshAsync(clock, pages: 1)
        );

        foreach (var tick in first)
            Assert.Equal(1, await tick.ShareAsync("a", Read));
        Assert.Equal(2, await first[0].ShareAsync("b", Read));
        Assert.Equal(3, await second[0].ShareAsync("a", Read));

        Task<int> Read(CancellationToken _) => Task.FromResult(++reads);
    }

    [Fact]
    public async Task A_hundred_pages_are_refreshed_less_often()
    {
        var clock = CreateClock();
        await RefreshAsync(clock, pages: 100);

        var next = clock.NextAsync(Token);
        _time.Advance(TimeSpan.FromSeconds(12.4));
        Assert.False(next.IsCompleted);

        _time.Advance(TimeSpan.FromSeconds(0.1));
        await next;
    }

    [Fact]
    public async Task A_hidden_tab_waits_until_it_is_shown()
    {
        using var tab = new TabVisibility();
        Assert.Null(tab.Shown);

        tab.SetHidden(true);
        var shown = tab.Shown!;
        Assert.False(shown.IsCompleted);

        tab.SetHidden(false);
        await shown;
        Assert.Null(tab.Shown);
    }

    private LiveClock CreateClock() =>
        new(
            Options.Create(new ConsoleOptions()),
            new ApplicationLifetime(NullLogger<ApplicationLifetime>.Instance),
            _time
        );

    private Task<LiveTick[]> RefreshAsync(LiveClock clock, int pages)
    {
        var ticks = Task.WhenAll([
            .. Enumerable.Range(0, pages).Select(_ => clock.NextAsync(Token)),
        ]);
        _time.Advance(TimeSpan.FromSeconds(2));
        return ticks;
    }
}
