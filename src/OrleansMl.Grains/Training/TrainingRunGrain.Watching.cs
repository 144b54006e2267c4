using System.Runtime.CompilerServices;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Grains.Training;

internal sealed partial class TrainingRunGrain
{
    // How often watchers of a queued run receive its queue position.
    private static readonly TimeSpan PositionPeriod = TimeSpan.FromSeconds(2);
    private readonly RunWatchers _watchers = new(options.Value.WatcherLimit, buffer: 16);
    private IReadOnlyList<MetricPoint> _unpublishedPoints = [];
    private int? _position;
    private string? _waitingReason;
    private IGrainTimer? _positionTimer;

    public async Task<TrainingEvent?> WaitForChangeAsync(
        long seen,
        CancellationToken cancellationToken
    ) =>
        await WaitAsync(seen, cancellationToken) is { } run
            ? new TrainingEvent { Sequence = Revision, Run = run }
            : null;

    public async IAsyncEnumerable<TrainingEvent> WatchAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        RequireExisting();

        var channel = _watchers.Add();
        await using var stopping = lifetime.ApplicationStopping.Register(() =>
            channel.Writer.TryComplete(RunMovedError())
        );
        try
        {
            if (State.Phase is TrainingRunPhase.Queued)
                _positionTimer ??= this.RegisterGrainTimer(
                    PublishPositionAsync,
                    new GrainTimerCreationOptions(PositionPeriod, PositionPeriod)
                    {
                        Interleave = true,
                    }
                );

            var run = await DescribeAsync(cancellationToken);
            yield return new TrainingEvent { Sequence = Revision, Run = run };
            if (run.Phase >= TrainingRunPhase.Succeeded)
                yield break;

            await foreach (var next in channel.Reader.ReadAllAsync(cancellationToken))
                yield return next;
        }
        finally
        {
            _watchers.Remove(channel);
        }
    }

    protected override void NotifyChanged()
    {
        base.NotifyChanged();
        if (_watchers.Any)
            _watchers.Publish(
                new TrainingEvent
                {
                    Sequence = Revision,
                    Run = Snapshot(),
                    Points = _unpublishedPoints,
                }
            );
        _unpublishedPoints = [];

        if (State.Course.IsEnded)
            _watchers.Complete(null);
    }

    protected override void DisconnectWaiters()
    {
        base.DisconnectWaiters();
        _watchers.Complete(RunMovedError());
    }

    private async Task PublishPositionAsync(CancellationToken cancellationToken)
    {
        if (!_watchers.Any || State.Phase is not TrainingRunPhase.Queued)
        {
            _positionTimer?.Dispose();
            _positionTimer = null;
            return;
        }

        var position = await Pool.GetPositionAsync(Key, cancellationToken);
        var reason = await GetWaitingReasonAsync(cancellationToken);
        if (
            (position, reason) == (_position, _waitingReason)
            || State.Phase is not TrainingRunPhase.Queued
        )
            return;

        _position = position;
        _waitingReason = reason;
        NotifyChanged();
    }

    private UnavailableException RunMovedError() =>
        new($"Run '{Id}' is moving to another silo. Start watching the run again.");
}
