using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Orleans;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Federated.Routes;

/// <summary>
/// Streams a job as Server-Sent Events: <c>update</c> on each change and <c>end</c> with the final state. Each event carries the full state, so
/// missed ones need no replay.
/// </summary>
internal sealed partial class FederatedEvents(
    IGrainFactory grains,
    EventStreams streams,
    TimeProvider time,
    ILogger<FederatedEvents> logger
)
{
    private const int MaxRetries = 5;

    public async Task WriteAsync(HttpContext context, FederatedJobSnapshot job)
    {
        var cancellationToken = context.RequestAborted;
        using var stream = streams.Open(context);
        await stream.StartAsync(cancellationToken);
        var retry = new WatchRetry(MaxRetries, time, (error, attempt) =>
            LogRetrying(error, job.Spec.Name, attempt)
        );
        try
        {
            while (true)
            {
                await stream.WriteEventAsync("update", job, cancellationToken, $"{job.Revision}");
                if (HasEnded(job.Phase))
                    break;
                await retry.ExecuteAsync(
                    async token => job = await NextAsync(job, stream, retry, token),
                    cancellationToken
                );
            }
            await stream.WriteEventAsync("end", job, cancellationToken);
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            LogBroken(exception, job.Spec.Name);
            await stream.WriteEventAsync(
                "error",
                ErrorResult.Of(exception).Body,
                cancellationToken
            );
        }
    }

    private static bool HasEnded(FederatedJobPhase phase) =>
        phase
            is FederatedJobPhase.Succeeded
                or FederatedJobPhase.Failed
                or FederatedJobPhase.Cancelled;

    private async Task<FederatedJobSnapshot> NextAsync(
        FederatedJobSnapshot seen,
        EventStream stream,
        WatchRetry retry,
        CancellationToken cancellationToken
    )
    {
        while (true)
        {
            var next = await grains
                .GetGrain<IFederatedJobGrain>(seen.Spec.Name)
                .WaitAsync(seen.Revision, cancellationToken)
                ?? throw new NotFoundException(
                    $"Federated job '{seen.Spec.Name}' no longer exists."
                );
            retry.Reset();
            if (next.Revision != seen.Revision)
                return next;
            await stream.WriteHeartbeatAsync(cancellationToken);
        }
    }

    [LoggerMessage(
        LogLevel.Information,
        "The watch of federated job {Job} was interrupted; reconnecting, attempt {Attempt}."
    )]
    private partial void LogRetrying(Exception exception, string job, int attempt);

    [LoggerMessage(LogLevel.Warning, "The event stream of federated job {Job} was interrupted.")]
    private partial void LogBroken(Exception exception, string job);
}
