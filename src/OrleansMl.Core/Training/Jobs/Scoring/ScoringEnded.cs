using OrleansMl.Core.Training.Workers;

namespace OrleansMl.Core.Training.Jobs.Scoring;

/// <summary>Silo to worker: there are no more batches.</summary>
public sealed record ScoringEnded : JobMessage;
