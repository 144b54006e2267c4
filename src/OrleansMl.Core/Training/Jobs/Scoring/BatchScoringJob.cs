namespace OrleansMl.Core.Training.Jobs.Scoring;

/// <summary>Loads models, and scores the batches that the silo sends until it sends <see cref="ScoringEnded"/>.</summary>
public sealed record BatchScoringJob : WorkerJob, IProduces<BatchScoringOutcome>
{
    /// <summary>The models.</summary>
    public required IReadOnlyList<ScoringModel> Models { get; init; }
}
