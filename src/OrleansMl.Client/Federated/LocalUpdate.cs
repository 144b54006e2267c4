namespace OrleansMl.Client.Federated;

/// <summary>Training statistics that a device reports with its weights.</summary>
public sealed record LocalUpdate
{
    /// <summary>The number of training examples, at least 1; used as the update's weight.</summary>
    public required long Examples { get; init; }

    /// <summary>The number of optimizer steps, required by SCAFFOLD and FedNova; 0: not reported.</summary>
    public int Steps { get; init; }

    /// <summary>The mean loss of the initial weights on the device's examples, required by q-FedAvg; null: not measured.</summary>
    public double? Loss { get; init; }

    /// <summary>Metrics, such as <c>accuracy</c>. The round's history records their mean, weighted by examples.</summary>
    public IReadOnlyDictionary<string, double> Metrics { get; init; } =
        new Dictionary<string, double>();
}
