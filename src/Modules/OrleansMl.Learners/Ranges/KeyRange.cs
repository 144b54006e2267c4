using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Events;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Events;

namespace OrleansMl.Learners.Ranges;

/// <summary>Owns the keys of one leased partition: learns its events in order, follows the shared version, and serves reads.</summary>
internal sealed partial class KeyRange(
    PartitionLease lease,
    ConsumerGroupSnapshot group,
    KeyRanges ranges,
    RangeServices services
) : IPartitionConsumer
{
    private const string Woken = "woken";
    private const string Advanced = "advanced";

    // How long a read waits for the owner. The caller then looks for the owner again.
    private static readonly TimeSpan ReadWait = TimeSpan.FromSeconds(3);

    // Enough for the replay after a crash. During a longer rebuild, reads do not wait but carry a warning.
    private static readonly TimeSpan ReplayWait = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ExitWait = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ShortestSleep = TimeSpan.FromMilliseconds(250);

    private readonly ILogger _logger = services.Logger;
    private readonly EventConsumerOptions _options = services.Options.Value;
    private readonly EventSignals _signals = new();
    private readonly TaskCompletionSource _exit = new(
        TaskCreationOptions.RunContinuationsAsynchronously
    );
    private volatile RangeKeys? _keys;
    private volatile string? _problem;
    private volatile bool _hasEnded;
    private bool _isReopening;

    public PartitionLease Lease => lease;

    public bool IsPaused => group.Paused;

    public bool IsCurrentFor(RangeAddress address) =>
        !_hasEnded && group.CreatedAt == address.CreatedAt && group.Revision >= address.Revision;

    public void Wake() => _signals.Raise(Woken);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var replaced = ranges.Add(this);
        try
        {
            if (replaced is not null)
                await WaitForExitAsync(replaced);
            await RunWithRetriesAsync(cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            End();
            await CheckpointOnExitAsync();
        }
        catch (StaleAttemptException error)
        {
            LogEnded(lease.Group, lease.Partition, error.Message);
        }
        finally
        {
            End();
            ranges.Remove(this);
            _exit.SetResult();
        }
    }

    /// <exception cref="UnavailableException">The keys are not ready, or have moved.</exception>
    public async ValueTask<KeyView> ReadAsync(KeyQuery query, CancellationToken cancellationToken)
    {
        var keys = FindReady(query) ?? await WaitUntilReadyAsync(query, cancellationToken);
        var view = await keys.ReadAsync(query, cancellationToken);
        if (keys.Bytes > ranges.BytesPerRange)
            Wake();
        return view;
    }

    public async Task<RangeReport> ReportAsync(int top, CancellationToken cancellationToken)
    {
        var problem = _problem;
        if (_keys is { } keys)
            return await keys.ReportAsync(top, cancellationToken) with { Problem = problem };

        return problem is null
            ? throw new UnavailableException($"Partition {lease.Partition} is being opened.")
            : new(
                Version: null,
                group.Partitions[lease.Partition].Position,
                Keys: 0,
                Dead: 0,
                State: null,
                [],
                []
            )
            {
                Problem = problem,
            };
    }

    private RangeKeys? FindReady(KeyQuery query) =>
        !_hasEnded
        && _keys is { IsDamaged: false } keys
        && keys.Position > query.After
        && (
            keys.Behind == 0
            || query.After >= 0
            || services.Time.GetElapsedTime(keys.OpenedAt) > ReplayWait
        )
            ? keys
            : null;

    private async Task<RangeKeys> WaitUntilReadyAsync(
        KeyQuery query,
        CancellationToken cancellationToken
    )
    {
        if (group.Paused && query.After >= 0)
            throw new UnavailableException("The learner is paused.");

        var started = services.Time.GetTimestamp();
        Wake();
        while (true)
        {
            var advanced = _signals.NextAsync(Advanced);
            if (FindReady(query) is { } keys)
                return keys;

            var left = ReadWait - services.Time.GetElapsedTime(started);
            if (_hasEnded || left <= TimeSpan.Zero)
                throw new UnavailableException(
                    _problem
                        ?? $"Partition {lease.Partition} is moving, or is still learning earlier events."
                );
            await TimedWait.ForAsync(advanced, left, services.Time, cancellationToken);
        }
    }

    private async Task RunWithRetriesAsync(CancellationToken cancellationToken)
    {
        var pause = _options.RetryDelay;
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            try
            {
                await RunStepsAsync(
                    () =>
                    {
                        _problem = null;
                        pause = _options.RetryDelay;
                    },
                    cancellationToken
                );
            }
            catch (Exception error)
                when (error is not StaleAttemptException
                    && !cancellationToken.IsCancellationRequested
                )
            {
                _problem = error.Message;
                _keys = _keys is { IsDamaged: false } intact ? intact : null;
                LogRetrying(error, lease.Group, lease.Partition, pause);

                // A waiting caller ends the pause early, once the shortest one is over.
                await Task.Delay(_options.RetryDelay, services.Time, cancellationToken);
                await TimedWait.ForAsync(
                    _signals.NextAsync(Woken),
                    pause - _options.RetryDelay,
                    services.Time,
                    cancellationToken
                );
                pause = Lengthen(pause);
            }
            catch (Exception) when (cancellationToken.IsCancellationRequested)
            {
                cancellationToken.ThrowIfCancellationRequested();
            }
        }
    }

    // While the range is idle, a step costs no database statement: it fetches only after a signal.
    private async Task RunStepsAsync(Action succeeded, CancellationToken cancellationToken)
    {
        Task[] signals = [Task.CompletedTask];
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var version = await services.ResolveAsync(group.Learner!, cancellationToken);
            if (
                _keys is not { } keys
                || _isReopening
                || await keys.MustReopenAsync(version, cancellationToken)
            )
            {
                keys = await ReopenAsync(version, cancellationToken);
                signals = [Task.CompletedTask];
            }

            await keys.MaintainAsync(ranges.BytesPerRange, cancellationToken);
            var isSilenceDue = keys.Alerts.UntilSilence <= TimeSpan.Zero;
            if (isSilenceDue || Array.Exists(signals, signal => signal.IsCompleted))
            {
                signals =
                [
                    services.Signals.NextAsync(lease.Group.Topic),
                    _signals.NextAsync(Woken),
                ];
                if (!group.Paused && await keys.LearnNextAsync(cancellationToken))
                    signals = [Task.CompletedTask];
                else if (isSilenceDue)
                    await keys.CheckSilenceAsync(cancellationToken);

                _signals.Raise(Advanced);
                await keys.MaintainAsync(ranges.BytesPerRange, cancellationToken);
            }

            succeeded();
            var sleep = new[]
            {
                _options.RenewPeriod,
                keys.UntilCheckpoint,
                keys.Alerts.UntilSilence,
            }
                .Min()!
                .Value;
            if (!signals[0].IsCompleted)
                await TimedWait.ForAnyAsync(
                    signals,
                    sleep > ShortestSleep ? sleep : ShortestSleep,
                    services.Time,
                    cancellationToken
                );

            // Neither the embedded database nor a small model yields the thread.
            await Task.Yield();
        }
    }

    // The old keys serve meanwhile, but their session has ended, so they must not learn again after a failure.
    private async Task<RangeKeys> ReopenAsync(int? version, CancellationToken cancellationToken)
    {
        await (_keys?.CheckpointAsync(cancellationToken) ?? Task.CompletedTask);
        _isReopening = true;
        var opened = await new RangeOpener(lease, group, version, services).OpenAsync(
            _keys?.Rescaled,
            cancellationToken
        );
        _isReopening = false;
        _keys = new(opened, group, services);
        return _keys;
    }

    private TimeSpan Lengthen(TimeSpan pause) =>
        TimeSpan.FromTicks(Math.Min(pause.Ticks * 2, _options.MaxRetryDelay.Ticks));

    private void End()
    {
        _hasEnded = true;
        _signals.Raise(Advanced);
    }

    // Opening the keys would reject the replaced range's last checkpoint, and a paused learner replays nothing.
    // The wait is not cancelled, because the range that replaces this one relies on it too.
    private async Task WaitForExitAsync(KeyRange replaced)
    {
        var exit = replaced._exit.Task;
        while (
            !await TimedWait.ForAsync(exit, ExitWait, services.Time, CancellationToken.None)
            && ranges.IsPaused(lease)
        )
            _problem = $"Partition {lease.Partition} is still storing its keys.";
        _problem = null;
    }

    // Only a shutdown limits the time. The checkpoint is rejected if the next owner has already opened the keys.
    private async Task CheckpointOnExitAsync()
    {
        using var limit = new CancellationTokenSource(Timeout.InfiniteTimeSpan, services.Time);
        await using var shutdown = services.Lifetime.ApplicationStopping.Register(() =>
            limit.CancelAfter(ExitWait)
        );
        try
        {
            await CheckpointWithRetriesAsync(limit.Token);
        }
        catch (Exception error)
        {
            LogEnded(lease.Group, lease.Partition, error.Message);
        }
    }

    // Only a paused learner needs retries. Any other replays the events.
    private async Task CheckpointWithRetriesAsync(CancellationToken cancellationToken)
    {
        for (var pause = _options.RetryDelay; ; pause = Lengthen(pause))
        {
            try
            {
                await (_keys?.CheckpointAsync(cancellationToken) ?? Task.CompletedTask);
                return;
            }
            catch (Exception error)
                when (error is not StaleAttemptException
                    && !cancellationToken.IsCancellationRequested
                )
            {
                LogRetrying(error, lease.Group, lease.Partition, pause);
                await Task.Delay(pause, services.Time, cancellationToken);
                if (!ranges.IsPaused(lease))
                    throw;
            }
        }
    }

    [LoggerMessage(
        LogLevel.Information,
        "Partition {Partition} of learner {Learner} will resume from its last checkpoint: {Reason}"
    )]
    private partial void LogEnded(GroupId learner, int partition, string reason);

    [LoggerMessage(
        LogLevel.Warning,
        "Learner {Learner} can't make progress in partition {Partition}; retrying in {Pause}."
    )]
    private partial void LogRetrying(
        Exception error,
        GroupId learner,
        int partition,
        TimeSpan pause
    );
}
