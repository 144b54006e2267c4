namespace OrleansMl.Contracts.Federated;

/// <summary>A description of the model weights that all devices train together.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DevicePlanModel")]
public sealed record DevicePlanModel
{
    /// <summary>The tensors that all devices train together, in the order in which the weights file stores them.</summary>
    [Id(0)]
    public required IReadOnlyList<DeviceTensor> Tensors { get; init; }

    /// <summary>
    /// The network's structure, which lets a device train the model without an ML framework. It is available only for networks of plain dense layers.
    /// </summary>
    [Id(1)]
    public DenseNetwork? Network { get; init; }

    /// <summary>The training graph, which lets a device train the model with ONNX Runtime, or null if the job has none.</summary>
    [Id(2)]
    public DeviceGraph? Graph { get; init; }
}
