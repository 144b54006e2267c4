using OrleansMl.Contracts;
using OrleansMl.Core.Artifacts;
using Polly;
using Polly.Retry;

namespace OrleansMl.Hosting.Training;

/// <summary>The retry policy for reports while the cluster, database or artifact store is unavailable.</summary>
internal static class ReportRetry
{
    private static readonly TimeSpan FirstDelay = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan LongestDelay = TimeSpan.FromSeconds(5);

    /// <summary>Creates a pipeline that retries until success, a permanent failure or the timeout.</summary>
    /// <param name="timeout">The total retry timeout.</param>
    /// <param name="isFull">Detects a full local disk, which may not affect other silos.</param>
    /// <param name="onRetry">Called before each retry, with the error.</param>
    public static ResiliencePipeline Create(
        TimeSpan timeout,
        TimeProvider time,
        Func<Exception, bool> isFull,
        Action<int, Exception> onRetry
    ) =>
        new ResiliencePipelineBuilder { TimeProvider = time }
            .AddTimeout(timeout)
            .AddRetry(
                new RetryStrategyOptions
                {
                    ShouldHandle = args =>
                        ValueTask.FromResult(
                            IsTransient(args.Outcome.Exception) && !isFull(args.Outcome.Exception!)
                        ),
                    MaxRetryAttempts = int.MaxValue,
                    Delay = FirstDelay,
                    MaxDelay = LongestDelay,
                    BackoffType = DelayBackoffType.Exponential,
                    OnRetry = args =>
                    {
                        onRetry(args.AttemptNumber, args.Outcome.Exception!);
                        return ValueTask.CompletedTask;
                    },
                }
            )
            .Build();

    /// <summary>
    /// Checks whether an error is retryable. Database and Orleans errors can surface as types unknown to this process, so only known permanent
    /// errors are excluded.
    /// </summary>
    public static bool IsTransient(Exception? exception) =>
        exception
            is not (
                null
                or OperationCanceledException
                or InvalidInputException
                or NotFoundException
                or ConflictException
                or StaleAttemptException
                or ArtifactNotFoundException
                or ArtifactCorruptException
                or FileNotFoundException
                or DirectoryNotFoundException
                or UnauthorizedAccessException
            );
}
