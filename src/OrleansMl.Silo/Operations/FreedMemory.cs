using OrleansMl.Platform;

namespace OrleansMl.Silo.Operations;

/// <summary>Returns freed native memory to the OS once a minute.</summary>
/// <remarks>
/// glibc retains freed memory in up to eight arenas per CPU. The JIT uses up to 10 MiB per method, on a new thread every few minutes, for as
/// long as new or newly hot code appears. Without trimming, a silo would grow for hours.
/// </remarks>
internal sealed class FreedMemory(TimeProvider time) : BackgroundService
{
    private static readonly TimeSpan Period = TimeSpan.FromMinutes(1);

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Period, time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
            NativeHeap.Trim();
    }
}
