using OrleansMl.Contracts;
using OrleansMl.Core.Work;

namespace OrleansMl.Services.Work;

/// <summary>Calls a grain again while it moves between silos: what an attempt has done is not lost to a moment's absence.</summary>
public static class GrainRetry
{
    private const int MaxTries = 10;
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(100);

    /// <summary>Calls until the grain answers, for about a minute and a half.</summary>
    public static async Task<T> CallAsync<T>(
        Func<Task<T>> call,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(call);
        var pause = FirstPause;
        for (var tries = 1; ; tries++)
        {
            try
            {
                return await call();
            }
            catch (Exception error)
                when (tries < MaxTries
                    && error
                        is UnavailableException
                            or TimeoutException
                            or OrleansException
                            or IOException
                )
            {
                await Task.Delay(pause, time, cancellationToken);
                pause *= 2;
            }
        }
    }
}
