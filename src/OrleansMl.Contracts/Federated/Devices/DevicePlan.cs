namespace OrleansMl.Contracts.Federated;

/// <summary>The instructions for a device, sent as JSON serialized with <see cref="ContractsJson"/>.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DevicePlan")]
public sealed record DevicePlan
{
    /// <summary>The revision number of the job's plan.</summary>
    [Id(0)]
    public required int Revision { get; init; }

    /// <summary>The weights that the device receives and for which it sends an update.</summary>
    [Id(1)]
    public required DevicePlanModel Model { get; init; }

    /// <summary>The local training settings; null if the device only evaluates the base weights.</summary>
    [Id(2)]
    public DeviceWork? Work { get; init; }

    /// <summary>The strategy's type, see <see cref="StrategySpec"/>.</summary>
    [Id(3)]
    public string Strategy { get; init; } = "fedavg";

    /// <summary>Whether the update includes SCAFFOLD's control variates in addition to the weight change.</summary>
    [Id(4)]
    public bool Control { get; init; }

    /// <summary>How the update is encoded.</summary>
    [Id(5)]
    public DeviceEncoding Update { get; init; } = new();

    /// <summary>Clipping and noise on the device; null: none.</summary>
    [Id(6)]
    public DevicePrivacy? Privacy { get; init; }

    /// <summary>The secure aggregation settings; null if the update is sent unmasked.</summary>
    [Id(7)]
    public SecureSpec? Secure { get; init; }

    /// <summary>Whether the device evaluates the base weights on its local examples before training.</summary>
    [Id(8)]
    public bool Evaluate { get; init; }

    /// <summary>The number of models in the weights. The device trains the one with the lowest loss on its local examples and sends zeros for the others.</summary>
    [Id(9)]
    public int Clusters { get; init; } = 1;
}
