using OrleansMl.Storage.Artifacts.Blobs;

namespace OrleansMl.Storage.Artifacts;

/// <summary>Storage for datasets, checkpoints and models.</summary>
public sealed class ArtifactOptions
{
    /// <summary>Where artifacts are stored. Default <c>Local</c>: files on the silo's disk, which need no setup.</summary>
    public ArtifactKind Kind { get; set; } = ArtifactKind.Local;

    /// <summary>
    /// The folder for artifacts when <c>Kind</c> is <c>Local</c>. By default, the folder is inside the silo's data folder. When the
    /// artifact store is used without a silo, the default is <c>artifacts/store</c>.
    /// </summary>
    public string Path { get; set; } = "artifacts/store";

    /// <summary>
    /// The folder in which artifacts from PostgreSQL, S3 or Blob Storage are cached. Each silo process needs its own cache folder. By default, the cache
    /// is inside the silo's data folder. When the artifact store is used without a silo, the default is <c>artifacts/cache</c>.
    /// </summary>
    public string CachePath { get; set; } = "artifacts/cache";

    /// <summary>
    /// Cache capacity in bytes. Default 20 GiB, enough for several datasets and their models. With a smaller cache, artifacts are
    /// downloaded more often. Artifacts that are in use are never evicted, even if the cache exceeds its capacity.
    /// </summary>
    public long CacheBytes { get; set; } = 20L << 30;

    /// <summary>The bucket, for <see cref="ArtifactKind.S3"/>.</summary>
    public S3ArtifactOptions S3 { get; set; } = new();

    /// <summary>The container, for <see cref="ArtifactKind.AzureBlob"/>.</summary>
    public BlobArtifactOptions AzureBlob { get; set; } = new();

    /// <summary>How silos fetch artifacts from each other when the storage kind is <see cref="ArtifactKind.Local"/>.</summary>
    public PeerArtifactOptions Peers { get; set; } = new();

    /// <summary>Garbage collection.</summary>
    public ArtifactCollectorOptions Collector { get; set; } = new();
}
