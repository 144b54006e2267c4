using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Core.Artifacts;

namespace OrleansMl.Core.Effects;

/// <summary>An import or append.</summary>
/// <param name="Manifest">The new version. In a dry run, it lists only the new shards.</param>
public sealed record DatasetChange(DatasetManifest Manifest)
    : ResourceChange(new ResourceRef(DeletionKinds.Dataset, Manifest.Id.Name))
{
    /// <summary>The temporary files of a dry run; null if the version is stored.</summary>
    public ILocalArtifacts? Scratch { get; init; }
}
