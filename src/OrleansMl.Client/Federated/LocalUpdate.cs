namespace OrleansMl.Client.Federated;

/// <summary>Training statistics that a device reports with its weights.</summary>
public sealed record LocalUpdate
{
    /// <summary>The number of training examples, at least 1. The server weights the device's update by the number of examples.</summary>
    public required long Examples { get; init; }

    /// <summary>The number of optimizer steps taken, or 0 if the device does not report it. SCAFFOLD and FedNova require the number of steps.</summary>
    public int Steps { get; init; }

    /// <summary>The mean loss of the initial weights on the device's examples, or null if the loss was not measured. The q-FedAvg algorithm requires the loss.</summary>
    public double? Loss { get; init; }

    /// <summary>
    /// The metrics that the device measured, such as <c>accuracy</c>. The server averages each metric across devices and records the result
    /// for the round. In that average, each device is weighted by its number of examples.
    /// </summary>
    public IReadOnlyDictionary<string, double> Metrics { get; init; } =
        new Dictionary<string, double>();

    /// <summary>
    /// The number of examples on which <see cref="Loss"/> and <see cref="Metrics"/> were measured, which then weights them. Null if they
    /// were measured on the training examples.
    /// </summary>
    public long? EvaluatedExamples { get; init; }

    internal SkippedExamples? Skipped { get; init; }

    /// <summary>In an evaluation round, the sums to send instead of a weight change.</summary>
    internal float[]? Sums { get; init; }
}
