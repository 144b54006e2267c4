using OrleansMl.Contracts.Documents;

namespace OrleansMl.Storage.Artifacts;

/// <summary>How silos fetch artifacts from each other's disks.</summary>
public sealed class PeerArtifactOptions
{
    /// <summary>
    /// The secret with which silos authenticate when they fetch local artifacts from each other. The secret must be the same on all silos
    /// and have at least 16 characters. If the secret is empty (the default), silos do not exchange artifacts.
    /// </summary>
    public string Secret { get; set; } = "";

    /// <summary>Timeout in seconds for another silo to start responding. Default 10.</summary>
    [Range(1, 600)]
    public int AnswerTimeoutSeconds { get; set; } = 10;

    /// <summary>Seconds without data after which a transfer from another silo is aborted. Default 30.</summary>
    [Range(1, 600)]
    public int IdleTimeoutSeconds { get; set; } = 30;
}
