namespace OrleansMl.Core.Training.Workers;

/// <summary>Worker to silo: requests more events, having trained on all before a position.</summary>
public sealed record EventsRequested : JobMessage
{
    public required string Position { get; init; }

    /// <summary>The maximum number of events to deliver.</summary>
    public required int Most { get; init; }

    /// <summary>Why the last version that was due could not be exported; otherwise null.</summary>
    public string? Obstacle { get; init; }
}
