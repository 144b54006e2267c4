using System.Data.Common;
using Microsoft.Extensions.Logging;
using Orleans.Runtime;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Events;
using OrleansMl.Services.Serving;

namespace OrleansMl.Services.Events;

/// <summary>
/// Consumes one leased partition in batches: fetches, handles, then commits the effect and position atomically. Stops when the lease is lost;
/// the in-flight batch has no effect, because its commit is rejected.
/// </summary>
internal sealed partial class PartitionConsumer(
    PartitionLease lease,
    ConsumerGroupSnapshot group,
    IEventHandler handler,
    EventConsumerServices services
) : IPartitionConsumer
{
    private readonly ILogger _logger = services.Logger;
    private readonly EventSignals _wakeUps = new();
    private TimeSpan _pause = services.Options.RetryDelay;

    public void Wake() => _wakeUps.Raise(lease.Group.Topic);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            var signal = services.Signals.NextAsync(lease.Group.Topic);
            var wakeUp = _wakeUps.NextAsync(lease.Group.Topic);
            try
            {
                if (!await StepAsync(cancellationToken))
                    await Task.WhenAny(signal, wakeUp).WaitAsync(cancellationToken);
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                return;
            }
            catch (StaleAttemptException e)
            {
                // Another silo takes over, or this one does under a new lease.
                LogLost(lease.Group, lease.Partition, e.Message);
                return;
            }
            catch (Exception e)
            {
                // The database is unavailable or the output topic is full. Retry the batch.
                LogRetrying(e, lease.Group, lease.Partition, _pause);
                await PauseAsync(cancellationToken);
            }
        }
    }

    // Processes one batch. Returns false if there was none.
    private async Task<bool> StepAsync(CancellationToken cancellationToken)
    {
        var batch = await services.Groups.FetchAsync(
            lease,
            handler.BatchSize(group),
            cancellationToken
        );
        if (batch.Retried.Count > 0)
        {
            await RetryAsync(batch, cancellationToken);
            return true;
        }
        if (batch.Events.Count == 0)
            return false;
        try
        {
            var outputs = await HandleAsync(batch.Events, cancellationToken);
            await CommitAsync(
                CreateCommit(batch.Position, batch.Events[^1].Position + 1, outputs),
                cancellationToken
            );
        }
        catch (Exception e) when (e is InvalidInputException or AccessRefusedException)
        {
            // One event or its result is permanently invalid. Isolate it so that the others succeed.
            await OneByOneAsync(batch, isExhausted: false, cancellationToken);
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            if (await IsLastAttemptAsync(batch.Position, e, cancellationToken))
                await OneByOneAsync(batch, isExhausted: true, cancellationToken);
            else
                await PauseAsync(cancellationToken);
        }
        return true;
    }

    // Processes events individually to identify failures, stopping at the first that must be retried.
    private async Task OneByOneAsync(
        PartitionBatch batch,
        bool isExhausted,
        CancellationToken cancellationToken
    )
    {
        var position = batch.Position;
        foreach (var e in batch.Events)
        {
            var next = e.Position + 1;
            try
            {
                var outputs = await HandleAsync([e], cancellationToken);
                await CommitAsync(CreateCommit(position, next, outputs), cancellationToken);
            }
            catch (Exception error) when (!cancellationToken.IsCancellationRequested)
            {
                var isInvalid = error is InvalidInputException or AccessRefusedException;
                var isDead =
                    isInvalid
                    || (isExhausted && !IsClusterUnavailable(error))
                    || await IsLastAttemptAsync(position, error, cancellationToken);
                if (!isDead)
                {
                    await PauseAsync(cancellationToken);
                    return;
                }
                if (group.Subscription is { OnExhausted: ExhaustedPolicy.Pause })
                    await PauseGroupAsync(e, error, cancellationToken);
                LogDead(error, e.Message.Id, lease.Group, e.Partition, e.Position);
                await CommitAsync(
                    new EventCommit(position, next)
                    {
                        Dead =
                        [
                            new FailedEvent(e, isInvalid ? 1 : group.Spec.MaxTries, error.Message),
                        ],
                    },
                    cancellationToken
                );
            }
            position = next;
        }
    }

    // Records a failed attempt at the group's position. Cluster failures do not count toward the limit.
    private async Task<bool> IsLastAttemptAsync(
        long position,
        Exception error,
        CancellationToken cancellationToken
    )
    {
        var isCounted = !IsClusterUnavailable(error);
        var tries = await services.Groups.FailAsync(
            lease,
            position,
            error.Message,
            isCounted,
            cancellationToken
        );
        LogFailed(error, lease.Group, lease.Partition, tries, group.Spec.MaxTries);
        return isCounted && tries >= group.Spec.MaxTries;
    }

    private async Task PauseGroupAsync(
        LoggedEvent e,
        Exception error,
        CancellationToken cancellationToken
    )
    {
        var reason =
            $"Event '{e.Message.Id}' in partition {e.Partition} at {e.Position}: {error.Message}";
        await services.Groups.SetPausedAsync(lease.Group, paused: true, reason, cancellationToken);
        throw new StaleAttemptException(
            $"the consumer group was paused because an event could not be processed. {reason}"
        );
    }

    private async Task RetryAsync(PartitionBatch batch, CancellationToken cancellationToken)
    {
        foreach (var letter in batch.Retried)
        {
            try
            {
                var outputs = await HandleAsync([letter], cancellationToken);
                await CommitAsync(
                    CreateCommit(batch.Position, batch.Position, outputs) with
                    {
                        Retried = [letter.Position],
                    },
                    cancellationToken
                );
            }
            catch (Exception error)
                when (!cancellationToken.IsCancellationRequested && !IsClusterUnavailable(error))
            {
                await CommitAsync(
                    new EventCommit(batch.Position, batch.Position)
                    {
                        Dead = [new FailedEvent(letter, group.Spec.MaxTries + 1, error.Message)],
                    },
                    cancellationToken
                );
            }
        }
    }

    private EventCommit CreateCommit(long from, long next, IReadOnlyList<EventMessage> outputs) =>
        new(from, next)
        {
            OutputTopic = outputs.Count > 0 ? group.Subscription?.Output : null,
            Outputs = outputs,
        };

    // The result is already computed. While the output topic is full, the commit waits and blocks the partition.
    private async Task CommitAsync(EventCommit commit, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                await services.Groups.CommitAsync(lease, commit, cancellationToken);
                _pause = services.Options.RetryDelay;
                return;
            }
            catch (OverloadedException e)
            {
                LogRetrying(e, lease.Group, lease.Partition, _pause);
                await PauseAsync(cancellationToken);
            }
        }
    }

    private async Task<IReadOnlyList<EventMessage>> HandleAsync(
        IReadOnlyList<LoggedEvent> events,
        CancellationToken cancellationToken
    )
    {
        await services.Gate.WaitAsync(cancellationToken);
        try
        {
            using var limit = new CancellationTokenSource(
                services.Options.BatchTimeout,
                services.Time
            );
            using var either = CancellationTokenSource.CreateLinkedTokenSource(
                limit.Token,
                cancellationToken
            );
            return await handler.HandleAsync(group, events, either.Token);
        }
        catch (OperationCanceledException e) when (!cancellationToken.IsCancellationRequested)
        {
            throw new InvalidOperationException(
                $"{events.Count} events were not processed within {services.Options.BatchTimeout}.",
                e
            );
        }
        finally
        {
            services.Gate.Release();
        }
    }

    // Failures not caused by the event, which are waited out: the model is loading, overloaded, moved or not yet registered, or part of the
    // cluster is down.
    private static bool IsClusterUnavailable(Exception error) =>
        error
            is UnavailableException
                or OverloadedException
                or NotFoundException
                or StaleAttemptException
                or OrleansException
                or TimeoutException
                or DbException
                or IOException;

    private async Task PauseAsync(CancellationToken cancellationToken)
    {
        var pause = _pause;
        _pause = TimeSpan.FromTicks(
            Math.Min(pause.Ticks * 2, services.Options.MaxRetryDelay.Ticks)
        );
        await Task.Delay(pause, services.Time, cancellationToken);
    }

    [LoggerMessage(
        LogLevel.Information,
        "Partition {Partition} of group {Group} is no longer assigned to this consumer: {Reason}"
    )]
    private partial void LogLost(GroupId group, int partition, string reason);

    [LoggerMessage(
        LogLevel.Warning,
        "Group {Group} can't make progress in partition {Partition}; retrying in {Pause}."
    )]
    private partial void LogRetrying(Exception error, GroupId group, int partition, TimeSpan pause);

    [LoggerMessage(
        LogLevel.Warning,
        "A batch of group {Group} in partition {Partition} failed, attempt {Tries} of {MaxTries}."
    )]
    private partial void LogFailed(
        Exception error,
        GroupId group,
        int partition,
        int tries,
        int maxTries
    );

    [LoggerMessage(
        LogLevel.Warning,
        "Event {Event} was moved to the dead letters of group {Group} (partition {Partition}, position {Position})."
    )]
    private partial void LogDead(
        Exception error,
        string @event,
        GroupId group,
        int partition,
        long position
    );
}
