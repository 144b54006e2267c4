namespace OrleansMl.Contracts.Federated;

/// <summary>A tensor of 32-bit floats.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DeviceTensor")]
public sealed record DeviceTensor
{
    /// <summary>The tensor's name in the weights file and in update files.</summary>
    [Id(0)]
    public required string Name { get; init; }

    /// <summary>The tensor's dimensions.</summary>
    [Id(1)]
    public required IReadOnlyList<long> Shape { get; init; }
}
