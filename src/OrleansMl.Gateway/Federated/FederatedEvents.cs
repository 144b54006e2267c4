using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Orleans;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Gateway.Federated;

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
    private const int MaxAttempts = 6;
    private static readonly TimeSpan InitialRetryDelay = TimeSpan.FromMilliseconds(250);

    public async Task WriteAsync(HttpContext context, FederatedJobSnapshot job)
    {
        var cancellationToken = context.RequestAborted;
        using var stream = streams.Open(context);
        await stream.StartAsync(cancellationToken);
        try
        {
            while (true)
            {
                await stream.WriteEventAsync("update", job, cancellationToken, $"{job.Revision}");
                if (HasEnded(job.Phase))
                    break;
                job = await NextAsync(job, stream, cancellationToken);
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

    // Waits for the job's next change, retrying during a silo failover.
    private async Task<FederatedJobSnapshot> NextAsync(
        FederatedJobSnapshot seen,
        EventStream stream,
        CancellationToken cancellationToken
    )
    {
        var pause = InitialRetryDelay;
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                var next =
                    await grains
                        .GetGrain<IFederatedJobGrain>(seen.Spec.Name)
                        .WaitAsync(seen.Revision, cancellationToken)
                    ?? throw new NotFoundException(
                        $"Federated job '{seen.Spec.Name}' no longer exists."
                    );
                if (next.Revision != seen.Revision)
                    return next;
                await stream.WriteHeartbeatAsync(cancellationToken);
                attempt = 0;
                pause = InitialRetryDelay;
            }
            catch (Exception exception)
                when (attempt < MaxAttempts
                    && !cancellationToken.IsCancellationRequested
                    && ErrorResult.Of(exception).Status == StatusCodes.Status503ServiceUnavailable
                )
            {
                LogRetrying(exception, seen.Spec.Name, attempt);
                await Task.Delay(pause, time, cancellationToken);
                pause *= 2;
            }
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
