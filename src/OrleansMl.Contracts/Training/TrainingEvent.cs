namespace OrleansMl.Contracts.Training;

/// <summary>An event sent to the watchers of a run.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.TrainingEvent")]
public sealed record TrainingEvent
{
    /// <summary>
    /// The event's sequence number, which increases by one per event. A client that reconnects resumes watching from the last sequence
    /// number that it received.
    /// </summary>
    [Id(0)]
    public required long Sequence { get; init; }

    /// <summary>The run's state after the event.</summary>
    [Id(1)]
    public required TrainingRunSnapshot Run { get; init; }

    /// <summary>New metric points.</summary>
    [Id(2)]
    public IReadOnlyList<MetricPoint> Points { get; init; } = [];
}
