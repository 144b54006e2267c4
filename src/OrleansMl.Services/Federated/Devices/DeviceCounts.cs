using OrleansMl.Contracts.Federated;

namespace OrleansMl.Services.Federated.Devices;

/// <summary>What one gateway or leaf counted of a round's devices.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DeviceCounts")]
internal sealed record DeviceCounts
{
    /// <summary>Devices that came to a step, by <see cref="RoundSteps"/>.</summary>
    [Id(0)]
    public IReadOnlyDictionary<string, int> Steps { get; init; } = new Dictionary<string, int>();

    /// <summary>Updates that were refused, by <see cref="UpdateRefusals"/>.</summary>
    [Id(1)]
    public IReadOnlyDictionary<string, int> Refused { get; init; } = new Dictionary<string, int>();

    /// <summary>Bytes that devices got.</summary>
    [Id(2)]
    public long BytesDown { get; init; }

    /// <summary>Bytes that devices sent.</summary>
    [Id(3)]
    public long BytesUp { get; init; }

    /// <summary>Declined check-ins by the unmet requirement. Null from leaves, and from silos of release 0.3.0.</summary>
    [Id(4)]
    public IReadOnlyDictionary<string, int>? Declined { get; init; }
}
