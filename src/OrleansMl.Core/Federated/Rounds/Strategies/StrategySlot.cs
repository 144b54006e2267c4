namespace OrleansMl.Core.Federated.Rounds.Strategies;

/// <summary>A number for each weight that a strategy keeps between rounds, 64-bit floats.</summary>
/// <param name="Name">In the file of the server's state.</param>
/// <param name="Start">Its value before the first round.</param>
/// <param name="ForDevices">Whether devices get it with the weights, as 32-bit floats.</param>
public sealed record StrategySlot(string Name, double Start = 0, bool ForDevices = false);
