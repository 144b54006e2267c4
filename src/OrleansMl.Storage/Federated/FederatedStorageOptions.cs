using OrleansMl.Contracts.Documents;

namespace OrleansMl.Storage.Federated;

/// <summary>Limits of the tables of federated jobs.</summary>
public sealed class FederatedStorageOptions
{
    /// <summary>
    /// Maximum model updates from devices that are written in one database transaction. Default 500, about as many as arrive during one
    /// commit. A smaller value reduces the wait per update on a slow database, but needs more commits.
    /// </summary>
    [Range(1, 10_000)]
    public int CommitBatch { get; set; } = 500;

    /// <summary>
    /// Maximum MiB of updates waiting to be written in this process; further updates are rejected, and their devices retry. Default 64.
    /// </summary>
    [Range(1, 65_536)]
    public int CommitQueueMebibytes { get; set; } = 64;

    /// <summary>
    /// Maximum distinct combinations of device labels. Default 10,000, at most 30,000. Without a limit, a label with a unique value per
    /// device would create one combination per device.
    /// </summary>
    [Range(1, 30_000)]
    public int MaxLabelSets { get; set; } = 10_000;
}
