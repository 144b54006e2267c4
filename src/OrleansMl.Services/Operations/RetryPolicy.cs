using System.Runtime.CompilerServices;
using Polly;
using Polly.Retry;

namespace OrleansMl.Services.Operations;

/// <summary>A Polly retry strategy for a static field. It builds one pipeline per clock, and is safe to use inside a grain.</summary>
internal sealed class RetryPolicy(RetryStrategyOptions options)
{
    private readonly ConditionalWeakTable<TimeProvider, ResiliencePipeline> _pipelines = [];

    public async Task<T> ExecuteAsync<T>(
        Func<Task<T>> call,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var pipeline = _pipelines.GetOrAdd(
            time,
            static (time, options) =>
                new ResiliencePipelineBuilder { TimeProvider = time }
                    .AddRetry(options)
                    .Build(),
            options
        );

        // By default, Polly runs retries on the thread pool, where a call must not touch its grain's state.
        var context = ResilienceContextPool.Shared.Get(
            continueOnCapturedContext: true,
            cancellationToken
        );
        try
        {
            return await pipeline.ExecuteAsync(
                static (_, call) => new ValueTask<T>(call()),
                context,
                call
            );
        }
        finally
        {
            ResilienceContextPool.Shared.Return(context);
        }
    }
}
