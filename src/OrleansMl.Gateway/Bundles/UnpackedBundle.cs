using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Bundles;

namespace OrleansMl.Gateway.Bundles;

/// <summary>A bundle whose checksums match, with the local path of each file.</summary>
internal sealed record UnpackedBundle(
    BundleManifest Manifest,
    IReadOnlyDictionary<ArtifactId, string> Paths
);
