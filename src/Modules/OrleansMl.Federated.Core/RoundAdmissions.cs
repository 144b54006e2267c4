namespace OrleansMl.Federated.Core;

/// <summary>How many devices a silo accepted for a round.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.RoundAdmissions")]
public sealed record RoundAdmissions
{
    [Id(0)]
    public required string Job { get; init; }

    [Id(1)]
    public required int Round { get; init; }

    /// <summary>Devices admitted since the round opened.</summary>
    [Id(2)]
    public required int Devices { get; init; }

    /// <summary>Whether the silo turned a device away because its quota was exhausted.</summary>
    [Id(3)]
    public bool Refused { get; init; }

    /// <summary>The admitted devices, packed by <see cref="DeviceNumbers"/>.</summary>
    [Id(4)]
    public ReadOnlyMemory<byte> Numbers { get; init; }
}
