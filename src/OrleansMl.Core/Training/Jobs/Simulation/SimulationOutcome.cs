namespace OrleansMl.Core.Training.Jobs.Simulation;

/// <summary>The end of a <see cref="SimulationJob"/> whose gateways did not respond.</summary>
/// <param name="Error">The last call's error.</param>
public sealed record SimulationOutcome(string Error) : WorkerOutcome;
