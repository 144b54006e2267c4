using System.Text;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Events;
using OrleansMl.Core.Security;
using OrleansMl.Core.Training.Online;
using OrleansMl.Core.Training.Workers;
using OrleansMl.Core.Work;
using OrleansMl.Services.Training;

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

    /// <summary>How often the run asks whether other work waits for its slot.</summary>
    private static readonly TimeSpan YieldInterval = TimeSpan.FromSeconds(2);

    private readonly ILogger _logger = services.Logger;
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
        var topic = Assignment.Spec.Topic!;
        var from = TopicPosition.TryParse(wanted.Position, out var position)
            ? position
            : await log.ResolveAsync(topic, wanted.Position, cancellationToken);
        var began = Services.Time.GetTimestamp();
        while (true)
        {
            Services.Projects.Require(
                Assignment.Run.Value,
                ResourceUse.Read(ResourceKind.Topic, topic)
            );
            var (events, next) = await log.ReadInOrderAsync(
                topic,
                from,
                wanted.Most,
                cancellationToken
            );
            var rows = await ToRowsAsync(events, cancellationToken);
            if (rows is null)
                (events, next) = ([], from);

            if (events.Count > 0 || Services.Time.GetElapsedTime(began) >= EventWaitTimeout)
                return new TrainingEventBatch(
                    rows ?? [],
                    $"{next}",
                    next.Next.Sum() - from.Next.Sum() - events.Count
                );
            await Task.Delay(PollInterval, Services.Time, cancellationToken);
        }
    }

    /// <summary>Returns the events with their features; null while a view is not published yet.</summary>
    private async Task<IReadOnlyList<string>?> ToRowsAsync(
        IReadOnlyList<LoggedEvent> events,
        CancellationToken cancellationToken
    )
    {
        var views =
            Assignment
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
            if (
                await grains
                    .GetGrain<ISlotSharing>(ITrainingPoolGrain.Key)
                    .YieldAsync(Assignment.Run, cancellationToken)
                    .WaitAsync(YieldInterval, Services.Time, cancellationToken)
            )
                handOver(WorkStateMachine.Yielded);
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            // The pool may be moving, or on a silo of the previous release.
            LogUnasked(error, Assignment.Run);
        }
    }

    private async Task PublishAsync(VersionExported made, CancellationToken cancellationToken)
    {
        try
        {
            await Services.ModelCheck.VerifyAsync(made.Outcome, cancellationToken);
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
