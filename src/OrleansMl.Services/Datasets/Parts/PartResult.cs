using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Datasets.Parts;
using OrleansMl.Services.Work.Shards;

namespace OrleansMl.Services.Datasets.Parts;

/// <summary>The result of <see cref="IPartImporter.ReadPartAsync"/>.</summary>
internal sealed record PartResult(ImportedPart? Part) : IShardResult
{
    public IEnumerable<ArtifactId> GetFiles() =>
        [
            .. Part?.Rows.Shards.Select(shard => shard.Artifact) ?? [],
            .. Part?.Hashes is { } hashes ? [hashes] : Array.Empty<ArtifactId>(),
        ];
}
