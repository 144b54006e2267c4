using OrleansMl.Core.Training.Online;

namespace OrleansMl.Core.Training.Workers;

/// <summary>Silo to worker: a possibly empty batch of training events.</summary>
public sealed record EventsDelivered : JobMessage
{
    public required TrainingEventBatch Events { get; init; }
}
