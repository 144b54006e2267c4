namespace OrleansMl.Contracts.Federated;

/// <summary>The weights that devices share.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DevicePlanModel")]
public sealed record DevicePlanModel
{
    /// <summary>All shared tensors, in file order.</summary>
    [Id(0)]
    public required IReadOnlyList<DeviceTensor> Tensors { get; init; }

    /// <summary>The network structure, if it consists of plain dense layers, which a device can train without an ML framework.</summary>
    [Id(1)]
    public DenseNetwork? Network { get; init; }
}
