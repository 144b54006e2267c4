namespace OrleansMl.Services.Operations;

/// <summary>What silos do again and again.</summary>
public static class PeriodicTask
{
    /// <summary>Does the work once a period, the first time after one, until it is stopped.</summary>
    /// <param name="time">The clock.</param>
    /// <param name="period">From one beginning to the next; work that takes longer is never done twice at a time.</param>
    /// <param name="work">The work. What it throws ends the repetition.</param>
    /// <param name="stop">Ends it.</param>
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
            // That is how it ends.
        }
    }
}
