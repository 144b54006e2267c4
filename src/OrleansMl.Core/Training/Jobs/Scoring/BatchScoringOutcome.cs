namespace OrleansMl.Core.Training.Jobs.Scoring;

/// <summary>The end of a <see cref="BatchScoringJob"/>, whose results were sent batch by batch.</summary>
public sealed record BatchScoringOutcome : WorkerOutcome;
