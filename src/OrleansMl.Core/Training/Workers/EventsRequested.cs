namespace OrleansMl.Core.Training.Workers;

/// <summary>Worker to silo: it has learnt from all events before a position.</summary>
public sealed record EventsRequested : WorkerMessage
{
    /// <summary>The position.</summary>
    public required string Position { get; init; }

    /// <summary>The most events that it takes.</summary>
    public required int Most { get; init; }
}
