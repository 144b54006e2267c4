using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Features;
using OrleansMl.Core.Features;
using OrleansMl.Core.Features.Segments;

namespace OrleansMl.Services.Features.Segments;

/// <summary>The files of a view for one version of its table.</summary>
/// <param name="Files">The files for <see cref="FeatureSegments"/>.</param>
/// <param name="Metadata">The metadata that a single file would have.</param>
/// <param name="Runs">The digests of all runs of the table, in row order.</param>
internal sealed record StoredView(
    IReadOnlyList<ArtifactId> Files,
    long Bytes,
    FeatureFileMetadata Metadata,
    IReadOnlyList<FeatureViewNote> Notes,
    IReadOnlyList<RunDigest> Runs
);
