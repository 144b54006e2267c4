using OrleansMl.Contracts;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Work;

namespace OrleansMl.Services.Work;

/// <summary>Retries calls while a grain moves between silos, so that a brief outage does not lose an attempt's work.</summary>
public static class GrainRetry
{
    private const int MaxAttempts = 10;
    private static readonly TimeSpan InitialRetryDelay = TimeSpan.FromMilliseconds(100);

    /// <summary>Retries a call for up to about 90 seconds.</summary>
    public static async Task<T> CallAsync<T>(
        Func<Task<T>> call,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(call);
        var pause = InitialRetryDelay;
        for (var tries = 1; ; tries++)
        {
            try
            {
                return await call();
            }
            catch (Exception error)
                when (tries < MaxAttempts
                    && OutageDeadline.Current is not { HasExpired: true }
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
