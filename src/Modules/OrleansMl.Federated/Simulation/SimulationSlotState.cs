namespace OrleansMl.Federated.Simulation;

/// <summary>The checkpoint with which a <see cref="SimulationSlotTask"/> announces that it accepts devices.</summary>
/// <param name="Attempt">The attempt that is ready.</param>
/// <param name="Slot">Its compute slot.</param>
/// <param name="Threads">How many devices it trains at once.</param>
internal sealed record SimulationSlotState(int Attempt, string Slot, int Threads);
