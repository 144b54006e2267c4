using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Online;
using OrleansMl.Core.Training.Workers;

namespace OrleansMl.Worker.Training;

/// <summary>Fetches online training events from the silo, one batch at a time.</summary>
internal sealed class WorkerEvents(WorkerChannel channel, SiloReplies replies) : ITrainingEvents
{
    private string? _obstacle;

    /// <inheritdoc/>
    public TrainingEventBatch Next(string position, int max, CancellationToken stop)
    {
        channel.Send(
            new EventsRequested
            {
                Position = position,
                Most = max,
                Obstacle = _obstacle,
            }
        );
        return replies.Take<EventsDelivered>(stop).Events;
    }

    /// <inheritdoc/>
    public void Publish(TrainingOutcome outcome, CancellationToken stop)
    {
        _obstacle = null;
        channel.Send(new VersionExported { Outcome = outcome });
        replies.Take<VersionRegistered>(stop);
    }

    /// <inheritdoc/>
    public void Withhold(string reason) => _obstacle = reason;
}
