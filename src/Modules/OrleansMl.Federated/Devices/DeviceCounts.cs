using OrleansMl.Contracts.Federated;

namespace OrleansMl.Federated.Devices;

/// <summary>One gateway's or leaf's device counters for a round.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DeviceCounts")]
internal sealed record DeviceCounts
{
    /// <summary>The number of devices that reached each step, keyed by <see cref="RoundSteps"/>.</summary>
    [Id(0)]
    public IReadOnlyDictionary<string, int> Steps { get; init; } = new Dictionary<string, int>();

    /// <summary>Rejected updates, keyed by <see cref="UpdateRefusals"/>.</summary>
    [Id(1)]
    public IReadOnlyDictionary<string, int> Refused { get; init; } = new Dictionary<string, int>();

    /// <summary>Bytes downloaded by devices.</summary>
    [Id(2)]
    public long BytesDown { get; init; }

    /// <summary>Bytes uploaded by devices.</summary>
    [Id(3)]
    public long BytesUp { get; init; }

    /// <summary>Declined check-ins by the unmet requirement. Null from leaves.</summary>
    [Id(4)]
    public IReadOnlyDictionary<string, int>? Declined { get; init; }
}
