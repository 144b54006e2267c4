using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Averaging;

namespace OrleansMl.Federated.Core;

/// <summary>A ledger entry for an update, identified by job, base round and device.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.UpdateEntry")]
public sealed record UpdateEntry
{
    [Id(0)]
    public required string Job { get; init; }

    /// <summary>The round whose weights the update was trained from.</summary>
    [Id(1)]
    public required int BaseRound { get; init; }

    /// <summary>The device's number.</summary>
    [Id(2)]
    public required long Device { get; init; }

    /// <summary>The round in which the update counts. Differs from <see cref="BaseRound"/> only in buffered rounds.</summary>
    [Id(3)]
    public required int Round { get; init; }

    /// <summary>The leaf that sums it.</summary>
    [Id(4)]
    public required int Leaf { get; init; }

    /// <summary>The content hash.</summary>
    [Id(5)]
    public required ArtifactId Content { get; init; }

    [Id(6)]
    public required long Bytes { get; init; }

    /// <summary>A small update's bytes. Empty for a larger one, which is stored as an artifact.</summary>
    [Id(7)]
    public ReadOnlyMemory<byte> Inline { get; init; }

    /// <summary>The metadata used for aggregation.</summary>
    [Id(8)]
    public required UpdateMetadata Facts { get; init; }
}
