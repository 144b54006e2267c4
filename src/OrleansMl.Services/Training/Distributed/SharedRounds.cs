namespace OrleansMl.Services.Training.Distributed;

/// <summary>How far a slot came with its part.</summary>
/// <param name="Rounds">Rounds in which its change counted.</param>
public sealed record SharedRounds(int Rounds);
