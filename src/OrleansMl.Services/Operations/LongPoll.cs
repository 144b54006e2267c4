using Microsoft.Extensions.Hosting;
using OrleansMl.Core.Operations;

namespace OrleansMl.Services.Operations;

/// <summary>
/// Lets calls wait at a grain for a change. A silo that stops first waits for its grains' calls, so that one which only waits must end with
/// it: its caller asks again, and is answered by the silo that took over.
/// </summary>
/// <param name="time">Of the waits.</param>
/// <param name="lifetime">Of the silo.</param>
internal sealed class LongPoll(TimeProvider time, IHostApplicationLifetime lifetime)
{
    /// <summary>The longest that a caller is kept: well within the time after which a call counts as lost.</summary>
    public static readonly TimeSpan Longest = TimeSpan.FromSeconds(15);

    // Shutdown can take minutes. If polls returned immediately, their callers would retry in a busy loop for that long.
    private static readonly TimeSpan LongestWhileStopping = TimeSpan.FromSeconds(1);

    /// <summary>Whether the silo stops, so that no wait lasts long any more.</summary>
    public bool IsOver => lifetime.ApplicationStopping.IsCancellationRequested;

    /// <summary>Waits until something is so. All changes on the way have one limit: they may come for ever.</summary>
    /// <param name="isSo">Asked before each wait.</param>
    /// <param name="next">Ends with the next change.</param>
    /// <param name="limit">The longest wait.</param>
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
    /// <param name="change">Ends when there is one.</param>
    /// <param name="limit">The longest wait.</param>
    /// <returns>Whether it came; false after the limit, and when the silo stops: at once, or after a second where it was stopping already.</returns>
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
