namespace OrleansMl.Contracts.Training;

/// <summary>The current state of the cluster's compute slots and of the queue of waiting runs.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.TrainingPoolSnapshot")]
public sealed record TrainingPoolSnapshot
{
    /// <summary>The compute slots of all silos that are alive.</summary>
    [Id(0)]
    public required IReadOnlyList<SlotSnapshot> Slots { get; init; }

    /// <summary>The waiting runs in queue order, starting with the run that is next.</summary>
    [Id(1)]
    public required IReadOnlyList<TrainingRunId> Queue { get; init; }

    /// <summary>The maximum queue length.</summary>
    [Id(2)]
    public int QueueLimit { get; init; }

    /// <summary>The number of slots that are dedicated to each kind of background task.</summary>
    [Id(3)]
    public IReadOnlyDictionary<string, int> WorkSlots { get; init; } =
        new Dictionary<string, int>();
}
