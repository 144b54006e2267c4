namespace OrleansMl.Storage.Artifacts;

/// <summary>Storage for datasets, checkpoints and models.</summary>
public sealed class ArtifactOptions
{
    /// <summary>The kind of store. Default: local files, which need no setup.</summary>
    public ArtifactKind Kind { get; set; } = ArtifactKind.Local;

    /// <summary>The folder of the local store. A silo's default is in its data folder; without a silo it is <c>artifacts/store</c>.</summary>
    public string Path { get; set; } = "artifacts/store";

    /// <summary>
    /// The folder of the read-through cache for PostgreSQL or S3, one per silo process. A silo's default is in its data folder; without a
    /// silo it is <c>artifacts/cache</c>.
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
