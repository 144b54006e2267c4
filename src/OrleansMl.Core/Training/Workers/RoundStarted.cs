using OrleansMl.Core.Training.Distributed;

namespace OrleansMl.Core.Training.Workers;

/// <summary>Silo to worker: notifies a follower that a round has started.</summary>
public sealed record RoundStarted : JobMessage
{
    /// <summary>The round; null: the training is over.</summary>
    public RoundStart? Round { get; init; }
}
