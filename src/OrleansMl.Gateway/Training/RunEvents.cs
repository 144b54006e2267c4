using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Orleans;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Gateway.Training;

/// <summary>
/// Streams a run's events as Server-Sent Events. If a silo failure interrupts the watch, resumes it and backfills the gap from stored metrics,
/// as for a reconnecting client.
/// </summary>
internal sealed partial class RunEvents(
    IGrainFactory grains,
    ITrainingMetricsStore metrics,
    EventStreams streams,
    TimeProvider time,
    ILogger<RunEvents> logger
)
{
    private const int MaxRetries = 6;
    private const int MaxFilledPoints = 2000;
    private const int QueuedEvents = 64;

    public async Task WriteAsync(HttpContext context, TrainingRunId id)
    {
        using var stream = streams.Open(context);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted);
        var events = Channel.CreateBounded<TrainingEvent>(QueuedEvents);
        var cursor = RunCursor.Parse(context.Request.Headers["Last-Event-ID"]);
        await stream.StartAsync(stop.Token);
        var watch = WatchAsync(id, cursor, events.Writer, stop.Token);
        TrainingRunSnapshot? last = null;
        try
        {
            await stream.PumpAsync(
                events.Reader,
                async item =>
                {
                    last = item.Run;
                    cursor = Advance(cursor, item);
                    await stream.WriteEventAsync("update", item, stop.Token, cursor.ToString());
                },
                stop.Token
            );
            await watch;
            if (last is not null)
                await stream.WriteEventAsync("end", last, stop.Token);
        }
        catch (Exception exception) when (!context.RequestAborted.IsCancellationRequested)
        {
            LogBroken(exception, id.Value);
            await stream.WriteEventAsync(
                "error",
                ErrorResult.Of(exception).Body,
                context.RequestAborted
            );
        }
        finally
        {
            await stop.CancelAsync();
            await watch.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task WatchAsync(
        TrainingRunId id,
        RunCursor cursor,
        ChannelWriter<TrainingEvent> events,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var retry = new WatchRetry(MaxRetries, time, (error, attempt) =>
                LogRetrying(error, id.Value, attempt)
            );
            await retry.ExecuteAsync(
                async token =>
                {
                    await foreach (var item in FollowAsync(id, cursor, token))
                    {
                        cursor = Advance(cursor, item);
                        await events.WriteAsync(item, token);
                        retry.Reset();
                    }
                },
                cancellationToken
            );
        }
        finally
        {
            events.TryComplete();
        }
    }

    // The first event also carries the missed metric points after the cursor's step.
    private async IAsyncEnumerable<TrainingEvent> FollowAsync(
        TrainingRunId id,
        RunCursor cursor,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var isFirst = cursor != RunCursor.Start;
        await foreach (
            var item in grains
                .GetGrain<ITrainingRunGrain>(id.Value)
                .WatchAsync(cancellationToken)
                .WithCancellation(cancellationToken)
        )
        {
            if (!isFirst)
            {
                yield return item;
                continue;
            }
            isFirst = false;
            var stored = await metrics.ReadAsync(
                id,
                series: null,
                MaxFilledPoints,
                cancellationToken
            );
            var present = item.Points.Select(point => (point.Series, point.Step)).ToHashSet();
            yield return item with
            {
                Points =
                [
                    .. stored.Where(point =>
                        point.Step > cursor.Step && !present.Contains((point.Series, point.Step))
                    ),
                    .. item.Points,
                ],
            };
        }
    }

    private static RunCursor Advance(RunCursor cursor, TrainingEvent item) =>
        new(
            item.Sequence,
            // A new attempt may resume from an earlier step, in which case the cursor rewinds too.
            item.Points.Count > 0
                ? item.Points[^1].Step
                : cursor.Step
        );

    [LoggerMessage(
        LogLevel.Information,
        "The watch of run {Run} was interrupted; reconnecting, attempt {Attempt}."
    )]
    private partial void LogRetrying(Exception exception, string run, int attempt);

    [LoggerMessage(LogLevel.Warning, "The event stream of run {Run} was interrupted.")]
    private partial void LogBroken(Exception exception, string run);
}
