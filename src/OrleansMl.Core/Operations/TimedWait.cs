namespace OrleansMl.Core.Operations;

/// <summary>
/// Waits for tasks with a time limit. Use it instead of racing a task against a delay: a cancelled delay wins such a race at once and
/// without an exception, so a loop around it spins and never yields its scheduler.
/// </summary>
public static class TimedWait
{
    /// <summary>Returns whether a task ended within the limit. The task's own failure is not thrown.</summary>
    /// <exception cref="OperationCanceledException">The wait was cancelled.</exception>
    public static async Task<bool> ForAsync(
        Task task,
        TimeSpan limit,
        TimeProvider time,
        CancellationToken cancellationToken
    ) => await ForAnyAsync([task], limit, time, cancellationToken) is not null;

    /// <summary>Returns the first task that ends, or null if none ends within the limit. The task's own failure is not thrown.</summary>
    /// <exception cref="OperationCanceledException">The wait was cancelled.</exception>
    public static async Task<Task?> ForAnyAsync(
        IEnumerable<Task> tasks,
        TimeSpan limit,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(tasks);
        using var timer = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var elapsed = Task.Delay(limit, time, timer.Token);
        var first = await Task.WhenAny([.. tasks, elapsed]);

        await timer.CancelAsync();
        cancellationToken.ThrowIfCancellationRequested();
#pragma warning disable MA0100 // The returned task has completed, and does not use the timer.
        return first == elapsed ? null : first;
#pragma warning restore MA0100
    }
}
