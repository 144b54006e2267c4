using OrleansMl.Contracts.Documents;

namespace OrleansMl.Storage.Artifacts.Blobs;

/// <summary>A container of Azure Blob Storage.</summary>
public sealed class BlobArtifactOptions
{
    /// <summary>The name of the container, which must already exist. No default.</summary>
    public string Container { get; set; } = "";

    /// <summary>The prefix of blob names, so that a container can be shared. Default <c>oml/</c>.</summary>
    public string Prefix { get; set; } = "oml/";

    /// <summary>The storage account's https address, which the silo reaches with its identity (<c>Storage:Entra</c>). No default.</summary>
    public Uri? Endpoint { get; set; }

    /// <summary>A connection string with an account key or a shared access signature, instead of <c>Endpoint</c>. No default.</summary>
    public string ConnectionString { get; set; } = "";

    /// <summary>
    /// Seconds in which a request, with at most 8 MiB, must be sent and answered, and for which a download may stall. A request that
    /// times out is retried twice. Default 30.
    /// </summary>
    [Range(1, 600)]
    public int TimeoutSeconds { get; set; } = 30;
}
