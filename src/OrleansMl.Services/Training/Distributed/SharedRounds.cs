namespace OrleansMl.Services.Training.Distributed;

/// <summary>A follower slot's progress.</summary>
/// <param name="Rounds">The number of rounds that included its update.</param>
public sealed record SharedRounds(int Rounds);
