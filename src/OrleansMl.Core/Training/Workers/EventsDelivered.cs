using OrleansMl.Core.Training.Online;

namespace OrleansMl.Core.Training.Workers;

/// <summary>Silo to worker: events to learn from, maybe none.</summary>
public sealed record EventsDelivered : WorkerMessage
{
    /// <summary>The events.</summary>
    public required TrainingEventBatch Events { get; init; }
}
