using OrleansMl.Core.Training.Jobs;

namespace OrleansMl.Core.Training.Workers;

/// <summary>Silo to worker: starts a job. Sent once, after the handshake.</summary>
public sealed record StartJob : WorkerMessage
{
    /// <summary>The job, with paths on this machine.</summary>
    public required WorkerJob Job { get; init; }

    /// <summary>Whether the worker connects again after this job and waits for another, instead of exiting.</summary>
    public bool Reconnects { get; init; }
}
