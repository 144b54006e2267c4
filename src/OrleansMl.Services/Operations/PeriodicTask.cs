namespace OrleansMl.Services.Operations;

public static class PeriodicTask
{
    /// <summary>Runs the work periodically until cancelled, starting after one period.</summary>
    /// <param name="period">The interval between starts. Runs never overlap.</param>
    /// <param name="work">The work to run. An exception ends the loop.</param>
    public static async Task RepeatAsync(
        this TimeProvider time,
        TimeSpan period,
        Func<CancellationToken, Task> work,
        CancellationToken stop
    )
    {
        using var timer = new PeriodicTimer(period, time);
        try
        {
            while (await timer.WaitForNextTickAsync(stop))
                await work(stop);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // Normal shutdown.
        }
    }
}
