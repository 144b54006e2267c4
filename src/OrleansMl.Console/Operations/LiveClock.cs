using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace OrleansMl.Console.Operations;

/// <summary>Refreshes all live pages of a silo at the same moment, so that they can share what they read.</summary>
internal sealed class LiveClock(
    IOptions<ConsoleOptions> options,
    IHostApplicationLifetime lifetime,
    TimeProvider time
)
{
    // With more pages the period grows in proportion, which keeps their total cost constant.
    private const double PagesAtFullSpeed = 16;

    private readonly Lock _gate = new();
    private Task<LiveTick>? _next;
    private int _waiting;

    /// <summary>Waits for the next refresh.</summary>
    public Task<LiveTick> NextAsync(CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            if (_next is null || _next.IsCompleted)
            {
                _next = TickAsync(pages: _waiting);
                _waiting = 0;
            }

            _waiting++;
            return _next.WaitAsync(cancellationToken);
        }
    }

    private async Task<LiveTick> TickAsync(int pages)
    {
        var seconds = options.Value.RefreshSeconds * Math.Max(1, pages / PagesAtFullSpeed);
        await Task.Delay(TimeSpan.FromSeconds(seconds), time, lifetime.ApplicationStopping);
        return new LiveTick(lifetime.ApplicationStopping);
    }
}
