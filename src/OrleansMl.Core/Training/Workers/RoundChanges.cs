namespace OrleansMl.Core.Training.Workers;

/// <summary>Silo to worker: the followers' updates for a round that this worker leads.</summary>
public sealed record RoundChanges : JobMessage
{
    public required int Round { get; init; }

    /// <summary>One file per update.</summary>
    public required IReadOnlyList<string> Paths { get; init; }
}
