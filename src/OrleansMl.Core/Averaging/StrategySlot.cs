namespace OrleansMl.Core.Averaging;

/// <summary>Optimizer state that a strategy keeps between rounds: one double per weight.</summary>
/// <param name="Name">The slot's name in the server state file.</param>
/// <param name="Start">The initial value.</param>
/// <param name="ForDevices">Whether devices get it with the weights, as 32-bit floats.</param>
public sealed record StrategySlot(string Name, double Start = 0, bool ForDevices = false);
