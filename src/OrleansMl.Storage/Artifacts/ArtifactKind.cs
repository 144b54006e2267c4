namespace OrleansMl.Storage.Artifacts;

/// <summary>The artifact storage backend.</summary>
public enum ArtifactKind
{
    /// <summary>Files on each silo's disk. Missing artifacts are fetched from other silos.</summary>
    Local,

    /// <summary>Chunks in the PostgreSQL database. Needs no other service or backup, and suits up to tens of gigabytes.</summary>
    PostgreSql,

    /// <summary>An S3 bucket or S3-compatible server.</summary>
    S3,

    /// <summary>A container of Azure Blob Storage.</summary>
    AzureBlob,
}
