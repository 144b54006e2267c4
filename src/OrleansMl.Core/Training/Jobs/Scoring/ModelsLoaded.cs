using OrleansMl.Core.Training.Workers;

namespace OrleansMl.Core.Training.Jobs.Scoring;

/// <summary>Worker to silo: the job accepts batches.</summary>
/// <param name="Threads">How many it works on at once.</param>
public sealed record ModelsLoaded(int Threads) : JobMessage;
