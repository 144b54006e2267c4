namespace OrleansMl.Contracts.Federated;

/// <summary>How a device trains in this round.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DeviceWork")]
public sealed record DeviceWork
{
    /// <summary>The number of passes over the local examples, or null if <see cref="Steps"/> sets the amount of training instead.</summary>
    [Id(0)]
    public int? Epochs { get; init; }

    /// <summary>The number of optimizer steps, or null if <see cref="Epochs"/> sets the amount of training instead.</summary>
    [Id(1)]
    public int? Steps { get; init; }

    /// <summary>The number of examples per optimizer step, or 0 to use all local examples in every step.</summary>
    [Id(2)]
    public required int Batch { get; init; }

    /// <summary>The learning rate for this round.</summary>
    [Id(3)]
    public required double LearningRate { get; init; }

    /// <summary>The weight μ of FedProx's proximal term, or 0 to disable the term.</summary>
    [Id(4)]
    public double Proximal { get; init; }

    /// <summary>
    /// Limits the influence of devices with a lot of data. Each update is weighted by its device's number of examples, up to this limit.
    /// </summary>
    [Id(5)]
    public required int MaxExamples { get; init; }

    /// <summary>The seed for shuffling the examples, 0 to 2⁵³ − 1.</summary>
    [Id(6)]
    public long Seed { get; init; }
}
