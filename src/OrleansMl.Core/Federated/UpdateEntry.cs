using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Federated.Rounds;

namespace OrleansMl.Core.Federated;

/// <summary>An update in the ledger. Job, base round and device name it.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.UpdateEntry")]
public sealed record UpdateEntry
{
    /// <summary>The job.</summary>
    [Id(0)]
    public required string Job { get; init; }

    /// <summary>The round whose base it was made from.</summary>
    [Id(1)]
    public required int BaseRound { get; init; }

    /// <summary>The device's number.</summary>
    [Id(2)]
    public required long Device { get; init; }

    /// <summary>The round in which it counts; differs from <see cref="BaseRound"/> in buffered rounds alone.</summary>
    [Id(3)]
    public required int Round { get; init; }

    /// <summary>The leaf that sums it.</summary>
    [Id(4)]
    public required int Leaf { get; init; }

    /// <summary>Its bytes' hash.</summary>
    [Id(5)]
    public required ArtifactId Content { get; init; }

    /// <summary>Its size.</summary>
    [Id(6)]
    public required long Bytes { get; init; }

    /// <summary>The bytes of a small one; a larger one is an artifact, and this is empty.</summary>
    [Id(7)]
    public ReadOnlyMemory<byte> Inline { get; init; }

    /// <summary>What its sum goes by.</summary>
    [Id(8)]
    public required UpdateFacts Facts { get; init; }
}
