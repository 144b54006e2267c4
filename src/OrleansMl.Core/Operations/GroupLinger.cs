namespace OrleansMl.Core.Operations;

/// <summary>
/// The pause between two group commits. It gives many concurrent callers a moment to come back, who would otherwise just miss the next
/// group. A few callers never wait, and neither do those of commits that take under a millisecond.
/// </summary>
public static class GroupLinger
{
    private const int CallersPerMillisecond = 4;
    private const int MaxMilliseconds = 10;

    /// <summary>Waits for as long as the last commit took, and then for as long as callers keep arriving.</summary>
    /// <param name="served">The callers of the last commit.</param>
    /// <param name="countWaiting">Returns the callers that wait for the next one.</param>
    public static async Task WaitAsync(
        int served,
        TimeSpan commit,
        Func<int> countWaiting,
        TimeProvider time
    )
    {
        ArgumentNullException.ThrowIfNull(countWaiting);
        ArgumentNullException.ThrowIfNull(time);
        var waiting = countWaiting();
        var milliseconds = Math.Min((served + waiting) / CallersPerMillisecond, MaxMilliseconds);
        var step = Math.Min((int)commit.TotalMilliseconds, milliseconds);
        if (step == 0)
            return;

        var began = time.GetTimestamp();
        do
        {
            await Task.Delay(TimeSpan.FromMilliseconds(step), time);
            step = 1;

            var before = waiting;
            waiting = countWaiting();
            if (waiting == before)
                return;
        } while (time.GetElapsedTime(began).TotalMilliseconds < milliseconds);
    }
}
