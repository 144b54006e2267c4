namespace OrleansMl.Core.Training.Workers;

/// <summary>Silo to worker: starts training. Sent once, after the handshake.</summary>
public sealed record StartTraining : WorkerMessage
{
    /// <summary>The job, with paths on this machine.</summary>
    public required AttemptInput Job { get; init; }

    /// <summary>Whether the worker connects again after this job and waits for another, instead of exiting.</summary>
    public bool Reconnects { get; init; }
}
