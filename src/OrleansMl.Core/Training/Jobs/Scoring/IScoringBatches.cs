using OrleansMl.Core.Training.Workers;

namespace OrleansMl.Core.Training.Jobs.Scoring;

/// <summary>The silo's side of a <see cref="BatchScoringJob"/>. Thread-safe.</summary>
public interface IScoringBatches
{
    /// <summary>Waits for the next batch. One call returns null when there are no more.</summary>
    BatchRequested? Take(CancellationToken cancellationToken);

    /// <summary>Sends a <see cref="ModelsLoaded"/> or a <see cref="BatchScored"/>.</summary>
    void Send(JobMessage message);
}
