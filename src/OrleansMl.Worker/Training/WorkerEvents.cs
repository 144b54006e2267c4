using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Online;
using OrleansMl.Core.Training.Workers;

namespace OrleansMl.Worker.Training;

/// <summary>Fetches online training events from the silo, one batch at a time.</summary>
internal sealed class WorkerEvents(WorkerChannel channel, SiloReplies answers) : ITrainingEvents
{
    /// <inheritdoc/>
    public TrainingEventBatch Next(string position, int most, CancellationToken stop)
    {
        channel.Send(new EventsRequested { Position = position, Most = most });
        return answers.Take<EventsDelivered>(stop).Events;
    }

    /// <inheritdoc/>
    public void Publish(TrainingOutcome outcome, CancellationToken stop)
    {
        channel.Send(new VersionExported { Outcome = outcome });
        answers.Take<VersionRegistered>(stop);
    }
}
