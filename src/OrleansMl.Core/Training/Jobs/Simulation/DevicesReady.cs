using OrleansMl.Core.Training.Workers;

namespace OrleansMl.Core.Training.Jobs.Simulation;

/// <summary>Worker to silo: the job accepts device tasks.</summary>
/// <param name="Threads">How many devices it trains at once.</param>
public sealed record DevicesReady(int Threads) : JobMessage;
