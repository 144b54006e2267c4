using System.Text;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Events;
using OrleansMl.Core.Security;
using OrleansMl.Core.Training.Online;
using OrleansMl.Core.Training.Workers;
using OrleansMl.Core.Work;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Training;
using OrleansMl.Services.Training.Online;

namespace OrleansMl.Hosting.Training;

/// <summary>Supports an online learning attempt: feeds a topic's events to the worker and registers the versions that it produces.</summary>
internal sealed partial class OnlineRun(
    SupervisorServices services,
    IEventLog log,
    AttemptReporter reporter,
    AttemptAssignment assignment,
    Action<string> handOver
) : WorkerPartner(services, assignment)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>The wait for events before an empty reply, which lets the worker react to a handover.</summary>
    private static readonly TimeSpan EventWaitTimeout = TimeSpan.FromSeconds(2);

    /// <summary>How often a paused run checks whether it can continue.</summary>
    private static readonly TimeSpan PauseInterval = TimeSpan.FromSeconds(1);

    /// <summary>How often the run asks whether other work waits for its slot.</summary>
    private static readonly TimeSpan YieldInterval = TimeSpan.FromSeconds(2);

    private readonly ILogger _logger = services.Logger;
    private readonly OnlineFollower _follower = new(
        services.Grains!,
        services.Continuations!.Value,
        log,
        services.Time,
        assignment
    );
    private TopicPosition? _position;
    private bool _isCaughtUp;
    private long _askedAt = services.Time.GetTimestamp();

    /// <inheritdoc/>
    protected override bool CanHandle(WorkerMessage message) =>
        message is EventsRequested or VersionExported;

    /// <summary>Treats a deleted or recreated topic as a permanent failure.</summary>
    protected override AttemptOutcome OutcomeOf(Exception error) =>
        error is NotFoundException or InvalidInputException or AccessRefusedException
            ? AttemptOutcome.InvalidInput
            : base.OutcomeOf(error);

    /// <inheritdoc/>
    protected override async Task HandleAsync(
        WorkerMessage message,
        WorkerChannel channel,
        CancellationToken cancellationToken
    )
    {
        if (message is VersionExported made)
        {
            await PublishAsync(made, cancellationToken);
            await channel.SendAsync(new VersionRegistered(), cancellationToken);
            return;
        }
        await YieldIfAwaitedAsync(cancellationToken);
        await channel.SendAsync(
            new EventsDelivered
            {
                Events = await ReadAsync((EventsRequested)message, cancellationToken),
            },
            cancellationToken
        );
    }

    /// <inheritdoc/>
    public override ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private async Task<TrainingEventBatch> ReadAsync(
        EventsRequested wanted,
        CancellationToken cancellationToken
    )
    {
        _isCaughtUp = false;
        var start = await FollowAsync(
            async () => await _follower.LocateAsync(wanted.Position, cancellationToken),
            cancellationToken
        );
        if (start is null)
            return await IdleAsync(wanted.Position, cancellationToken);

        var from = TopicPosition.TryParse(start, out var position)
            ? position
            : await log.ResolveAsync(Assignment.Spec.Topic!, start, cancellationToken);
        var (events, next) = await WaitForEventsAsync(from, wanted.Most, cancellationToken);
        var admitted = await FollowAsync(
            () => _follower.AdmitAsync(events, from, next, wanted.Obstacle, cancellationToken),
            cancellationToken
        );
        if (admitted is null || await ToRowsAsync(admitted, cancellationToken) is not { } rows)
            return await IdleAsync($"{from}", cancellationToken);

        _position = next;
        _isCaughtUp = events.Count == 0;
        _follower.CountDelivered(rows.Count);
        return new(rows, $"{next}", next.Next.Sum() - from.Next.Sum() - events.Count);
    }

    private async Task<(IReadOnlyList<LoggedEvent> Events, TopicPosition Next)> WaitForEventsAsync(
        TopicPosition from,
        int max,
        CancellationToken cancellationToken
    )
    {
        var topic = Assignment.Spec.Topic!;
        var began = Services.Time.GetTimestamp();
        while (true)
        {
            Services.Projects.Require(
                Assignment.Run.Value,
                ResourceUse.Read(ResourceKind.Topic, topic)
            );
            var read = await log.ReadInOrderAsync(topic, from, max, cancellationToken);
            if (read.Events.Count > 0 || Services.Time.GetElapsedTime(began) >= EventWaitTimeout)
                return read;
            await Task.Delay(PollInterval, Services.Time, cancellationToken);
        }
    }

    /// <summary>Returns an empty batch, which leaves the events in the topic.</summary>
    private async Task<TrainingEventBatch> IdleAsync(
        string position,
        CancellationToken cancellationToken
    )
    {
        if (_follower.IsSuperseded)
            handOver(WorkStateMachine.Continued);
        await Task.Delay(
            _follower.IsSuperseded ? PollInterval : PauseInterval,
            Services.Time,
            cancellationToken
        );
        return new([], position);
    }

    /// <summary>Calls the follower, and returns the default while a grain is unreachable.</summary>
    private async Task<T?> FollowAsync<T>(Func<Task<T?>> call, CancellationToken cancellationToken)
    {
        try
        {
            return await call();
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            LogUnreachable(error, Assignment.Run, Assignment.Attempt);
            if (SiloFailures.IsSiloFailure(error))
                return default;
            throw;
        }
    }

    /// <summary>Returns the events with their features; null while a view is not published yet.</summary>
    private async Task<IReadOnlyList<string>?> ToRowsAsync(
        IReadOnlyList<LoggedEvent> events,
        CancellationToken cancellationToken
    )
    {
        var views = Assignment
            .Spec.Data?.Inputs.Select(input => input.Feature?.View)
            .OfType<string>()
            .ToList()
            ?? [];
        if (events.Count == 0 || views.Count == 0 || Services.Features?.Value is not { } features)
            return [.. events.Select(logged => Encoding.UTF8.GetString(logged.Message.Data.Span))];

        Services.Projects.Require(
            Assignment.Run.Value,
            views.Select(view => ResourceUse.Read(ResourceKind.FeatureView, view))
        );
        try
        {
            return await features.JoinAsync(Assignment.Spec.Data!, events, cancellationToken);
        }
        catch (UnavailableException)
        {
            return null;
        }
    }

    // The topic keeps the events, so a run that gives up its slot loses nothing.
    private async Task YieldIfAwaitedAsync(CancellationToken cancellationToken)
    {
        if (
            Services.Grains is not { } grains
            || Services.Time.GetElapsedTime(_askedAt) < YieldInterval
        )
            return;

        _askedAt = Services.Time.GetTimestamp();
        try
        {
            var pool = grains.GetGrain<ISlotSharing>(ITrainingPoolGrain.Key);
            var mustYield = await pool.YieldAsync(Assignment.Run, cancellationToken)
                .WaitAsync(YieldInterval, Services.Time, cancellationToken);
            if (!mustYield)
                return;

            handOver(WorkStateMachine.Yielded);
            if (_isCaughtUp)
                await pool.SuspendAsync(
                        Assignment.Run,
                        Assignment.Spec.Topic!,
                        $"{_position}",
                        cancellationToken
                    )
                    .WaitAsync(YieldInterval, Services.Time, cancellationToken);
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            // The pool may be moving to another silo.
            LogUnasked(error, Assignment.Run);
        }
    }

    private async Task PublishAsync(VersionExported made, CancellationToken cancellationToken)
    {
        try
        {
            await Services.ModelCheck.VerifyAsync(made.Outcome, cancellationToken);
            // The registry rejects the version after a promotion, but knows nothing of a canary.
            var isHeldBack = await FollowAsync(
                async () => await _follower.ReviewAsync(_position!, cancellationToken) is null,
                cancellationToken
            );
            if (!isHeldBack)
                await reporter.PublishAsync(made.Outcome, cancellationToken);
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            // Training continues and publishes a later version.
            LogUnpublished(e, Assignment.Run, made.Outcome.Progress!.Step);
        }
        finally
        {
            Directory.Delete(Path.GetDirectoryName(made.Outcome.OnnxPath)!, recursive: true);
        }
    }

    [LoggerMessage(
        LogLevel.Warning,
        "Run {Run}: the model version trained on {Events} events could not be registered"
    )]
    private partial void LogUnpublished(Exception exception, TrainingRunId run, long events);

    [LoggerMessage(
        LogLevel.Debug,
        "Run {Run}: the pool could not be asked whether other work waits"
    )]
    private partial void LogUnasked(Exception exception, TrainingRunId run);
}
