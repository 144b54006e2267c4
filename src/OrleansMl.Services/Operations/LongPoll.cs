using Microsoft.Extensions.Hosting;
using OrleansMl.Core.Operations;

namespace OrleansMl.Services.Operations;

/// <summary>
/// Implements long polling in grains. Shutdown waits for in-flight calls, so polls end when the silo stops; the caller then polls the silo that
/// takes over.
/// </summary>
internal sealed class LongPoll(TimeProvider time, IHostApplicationLifetime lifetime)
{
    /// <summary>The maximum wait, well below the grain call timeout.</summary>
    public static readonly TimeSpan Longest = TimeSpan.FromSeconds(15);

    // Shutdown can take minutes. If polls returned immediately, their callers would retry in a busy loop for that long.
    private static readonly TimeSpan LongestWhileStopping = TimeSpan.FromSeconds(1);

    /// <summary>Whether the silo is stopping, which cuts waits short.</summary>
    public bool IsOver => lifetime.ApplicationStopping.IsCancellationRequested;

    /// <summary>Waits until a condition holds. One timeout covers all intermediate changes, which may never stop.</summary>
    /// <param name="isSo">The condition, checked before each wait.</param>
    /// <param name="next">Completes on the next change.</param>
    /// <param name="limit">The timeout.</param>
    public async Task WaitAsync(
        Func<bool> isSo,
        Func<Task> next,
        TimeSpan limit,
        CancellationToken cancellationToken
    )
    {
        var began = time.GetTimestamp();
        while (
            !isSo()
            && limit - time.GetElapsedTime(began) is { Ticks: > 0 } left
            && await WaitAsync(next(), left, cancellationToken)
        )
            continue;
    }

    /// <summary>Waits for a change.</summary>
    /// <param name="change">Completes on a change.</param>
    /// <param name="limit">The timeout.</param>
    /// <returns>True on a change; false on timeout or shutdown. Shutdown ends the wait immediately, or after one second if it had already begun.</returns>
    public async Task<bool> WaitAsync(
        Task change,
        TimeSpan limit,
        CancellationToken cancellationToken
    )
    {
        if (IsOver)
        {
            await TimedWait.ForAsync(
                change,
                limit < LongestWhileStopping ? limit : LongestWhileStopping,
                time,
                cancellationToken
            );
            return change.IsCompletedSuccessfully;
        }
        using var over = CancellationTokenSource.CreateLinkedTokenSource(
            cancellationToken,
            lifetime.ApplicationStopping
        );
        try
        {
            await change.WaitAsync(limit, time, over.Token);
            return true;
        }
        catch (TimeoutException)
        {
            return false;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return false;
        }
    }
}
