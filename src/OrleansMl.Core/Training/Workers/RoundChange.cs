namespace OrleansMl.Core.Training.Workers;

/// <summary>Worker to silo: a follower's update for a round.</summary>
public sealed record RoundChange : JobMessage
{
    public required int Round { get; init; }

    /// <summary>The update file. The silo takes ownership of it.</summary>
    public required string Path { get; init; }
}
