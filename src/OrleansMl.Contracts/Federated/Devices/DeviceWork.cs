namespace OrleansMl.Contracts.Federated;

/// <summary>How a device trains in this round.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DeviceWork")]
public sealed record DeviceWork
{
    /// <summary>The number of passes over the local examples; null if <see cref="Steps"/> applies.</summary>
    [Id(0)]
    public int? Epochs { get; init; }

    /// <summary>The number of optimizer steps; null if <see cref="Epochs"/> applies.</summary>
    [Id(1)]
    public int? Steps { get; init; }

    /// <summary>The number of examples per step; 0 means full batch.</summary>
    [Id(2)]
    public required int Batch { get; init; }

    /// <summary>The learning rate for this round.</summary>
    [Id(3)]
    public required double LearningRate { get; init; }

    /// <summary>FedProx's μ; 0: none.</summary>
    [Id(4)]
    public double Proximal { get; init; }

    /// <summary>The cap on the example count by which an update is weighted.</summary>
    [Id(5)]
    public required int MaxExamples { get; init; }

    /// <summary>The seed for shuffling the examples, 0 to 2⁵³ − 1.</summary>
    [Id(6)]
    public long Seed { get; init; }
}
