using Microsoft.AspNetCore.Http;
using Polly;
using Polly.Retry;

namespace OrleansMl.Gateway.Operations;

/// <summary>Resumes one event stream's watch of a grain while the grain moves to another silo.</summary>
internal sealed class WatchRetry
{
    private static readonly TimeSpan InitialDelay = TimeSpan.FromMilliseconds(250);

    private readonly ResiliencePipeline _pipeline;

    // Polly's own count of attempts cannot be reset.
    private int _retries;

    /// <param name="maxRetries">The number of retries in a row without progress.</param>
    /// <param name="onRetry">Called before each delay, with the error and the number of the retry.</param>
    public WatchRetry(int maxRetries, TimeProvider time, Action<Exception, int> onRetry) =>
        _pipeline = new ResiliencePipelineBuilder { TimeProvider = time }
            .AddRetry(
                new RetryStrategyOptions
                {
                    MaxRetryAttempts = int.MaxValue,
                    ShouldHandle = args =>
                        new(
                            args.Outcome.Exception is { } error
                                && _retries < maxRetries
                                && !args.Context.CancellationToken.IsCancellationRequested
                                && ErrorResult.Of(error).Status
                                    == StatusCodes.Status503ServiceUnavailable
                        ),
                    DelayGenerator = _ => new(InitialDelay * (1 << _retries)),
                    OnRetry = args =>
                    {
                        onRetry(args.Outcome.Exception!, ++_retries);
                        return default;
                    },
                }
            )
            .Build();

    /// <summary>Restarts the count and the back-off, because the grain has responded.</summary>
    public void Reset() => _retries = 0;

    public ValueTask ExecuteAsync(
        Func<CancellationToken, ValueTask> watch,
        CancellationToken cancellationToken
    ) => _pipeline.ExecuteAsync(watch, cancellationToken);
}
