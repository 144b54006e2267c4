using OrleansMl.Core.Training.Distributed;

namespace OrleansMl.Core.Training.Workers;

/// <summary>Worker to silo: the leader of a distributed run opens a round.</summary>
public sealed record RoundOpened : JobMessage
{
    /// <summary>The round. The silo takes ownership of its weights file.</summary>
    public required RoundStart Round { get; init; }
}
