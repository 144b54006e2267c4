namespace OrleansMl.Learners.Stores;

/// <summary>The resets since a checkpoint. They also delete the keys' earlier dead letters, and their states that were set aside.</summary>
/// <param name="Positions">The position of each key's latest reset.</param>
public sealed record KeyResets(string KeyField, IReadOnlyDictionary<string, long> Positions);
