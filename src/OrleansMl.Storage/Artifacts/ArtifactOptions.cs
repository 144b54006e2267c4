namespace OrleansMl.Storage.Artifacts;

/// <summary>Storage for datasets, checkpoints and models.</summary>
public sealed class ArtifactOptions
{
    /// <summary>Where artifacts are stored. Default <c>Local</c>: files on the silo's disk, which need no setup.</summary>
    public ArtifactKind Kind { get; set; } = ArtifactKind.Local;

    /// <summary>
    /// The folder for artifacts when <c>Kind</c> is <c>Local</c>. The default is in the silo's data folder, or <c>artifacts/store</c> when
    /// the store is used without a silo.
    /// </summary>
    public string Path { get; set; } = "artifacts/store";

    /// <summary>
    /// The folder in which artifacts from PostgreSQL or S3 are cached. Each silo process needs its own. The default is in the silo's data
    /// folder, or <c>artifacts/cache</c> when the store is used without a silo.
    /// </summary>
    public string CachePath { get; set; } = "artifacts/cache";

    /// <summary>
    /// Cache capacity in bytes. Default 20 GiB, enough for several datasets and their models. A smaller cache fetches more often;
    /// artifacts in use are kept even above the limit.
    /// </summary>
    public long CacheBytes { get; set; } = 20L << 30;

    /// <summary>The bucket, for <see cref="ArtifactKind.S3"/>.</summary>
    public S3ArtifactOptions S3 { get; set; } = new();

    /// <summary>How silos fetch from each other, for <see cref="ArtifactKind.Local"/>.</summary>
    public PeerArtifactOptions Peers { get; set; } = new();

    /// <summary>Garbage collection.</summary>
    public ArtifactCollectorOptions Collector { get; set; } = new();
}
