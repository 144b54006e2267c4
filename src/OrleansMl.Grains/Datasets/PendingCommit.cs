using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Grains.Datasets;

/// <summary>A commit that is persisted but not yet complete.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.PendingCommit")]
internal sealed record PendingCommit
{
    [Id(0)]
    public required string CommandId { get; init; }

    /// <summary>The manifest, or only its header if <see cref="Packed"/> is set.</summary>
    [Id(1)]
    public required DatasetManifest Manifest { get; init; }

    [Id(2)]
    public DatasetVerdict? Verdict { get; init; }

    /// <summary>Verdicts on earlier versions that take effect with this one.</summary>
    [Id(3)]
    public DatasetRevision? Revision { get; init; }

    [Id(4)]
    public PackedManifest? Packed { get; init; }
}
