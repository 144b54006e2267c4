using OrleansMl.Core.Training.Jobs.Scoring;
using OrleansMl.Core.Training.Workers;

namespace OrleansMl.Worker.Training;

/// <summary>Exchanges the batches of a scoring job with the silo.</summary>
internal sealed class WorkerBatches(SiloLink silo) : IScoringBatches
{
    /// <inheritdoc/>
    public BatchRequested? Take(CancellationToken cancellationToken) =>
        silo.Replies.Take<JobMessage>(cancellationToken) as BatchRequested;

    /// <inheritdoc/>
    public void Send(JobMessage message) => silo.Channel.Send(message);
}
