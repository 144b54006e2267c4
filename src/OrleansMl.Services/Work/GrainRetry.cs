using OrleansMl.Contracts;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Work;
using OrleansMl.Services.Operations;
using Polly;

namespace OrleansMl.Services.Work;

/// <summary>Retries calls while a grain moves between silos, so that a brief outage does not lose an attempt's work.</summary>
public static class GrainRetry
{
    private static readonly RetryPolicy Retry = new(
        new()
        {
            MaxRetryAttempts = 9,
            Delay = TimeSpan.FromMilliseconds(100),
            BackoffType = DelayBackoffType.Exponential,
            ShouldHandle = args => new(IsTransient(args.Outcome.Exception)),
        }
    );

    /// <summary>Makes up to ten attempts, with about 50 seconds of delays in total.</summary>
    public static Task<T> CallAsync<T>(
        Func<Task<T>> call,
        TimeProvider time,
        CancellationToken cancellationToken
    ) => Retry.ExecuteAsync(call, time, cancellationToken);

    private static bool IsTransient(Exception? error) =>
        error is UnavailableException or TimeoutException or OrleansException or IOException
        && OutageDeadline.Current is not { HasExpired: true };
}
