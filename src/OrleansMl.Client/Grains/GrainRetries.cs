using Orleans.Runtime;
using OrleansMl.Contracts;
using Polly;

namespace OrleansMl.Client.Grains;

/// <summary>Retries idempotent grain calls while a silo fails over, with the client's default back-off.</summary>
internal static class GrainRetries
{
    private static readonly ResiliencePipeline<object> Pipeline =
        new ResiliencePipelineBuilder<object>()
            .AddRetry(
                new Retries(new OrleansMlClientOptions()).Strategy<object>(
                    (_, outcome) => IsTransient(outcome.Exception),
                    (_, _) => true,
                    (_, _) => null,
                    retry => retry.Outcome.Exception!.Message
                )
            )
            .Build();

    public static async Task<T> ExecuteAsync<T>(
        Func<Task<T>> call,
        CancellationToken cancellationToken
    ) => (T)await Pipeline.ExecuteAsync(async _ => (object)(await call())!, cancellationToken);

    private static bool IsTransient(Exception? error) =>
        error
            is UnavailableException
                or TimeoutException
                or OrleansException
                or EnumerationAbortedException;
}
