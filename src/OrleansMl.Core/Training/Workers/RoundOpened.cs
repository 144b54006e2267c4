using OrleansMl.Core.Training.Distributed;

namespace OrleansMl.Core.Training.Workers;

/// <summary>Worker to silo: it leads a training on several slots, and a round begins.</summary>
public sealed record RoundOpened : WorkerMessage
{
    /// <summary>The round; its path is a file that is the silo's from now on.</summary>
    public required RoundStart Round { get; init; }
}
