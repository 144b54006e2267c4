using OrleansMl.Contracts.Documents;

namespace OrleansMl.Storage;

/// <summary>Limits on the data that federated learning jobs write to the database.</summary>
public sealed class FederatedStorageOptions
{
    /// <summary>
    /// Maximum number of model updates that one database transaction writes. Default 500, which is about the number of updates that arrive
    /// while one transaction commits. A smaller value reduces the wait per update on a slow database, but needs more commits.
    /// </summary>
    [Range(1, 10_000)]
    public int CommitBatch { get; set; } = 500;

    /// <summary>
    /// Size in MiB of this process's queue for writing model updates to the database. Updates beyond the limit are
    /// rejected, and the devices that sent them retry later. Default 64.
    /// </summary>
    [Range(1, 65_536)]
    public int CommitQueueMebibytes { get; set; } = 64;

    /// <summary>
    /// Maximum distinct combinations of device labels. Default 10,000, at most 30,000. The limit guards against labels such as serial
    /// numbers, which would create a separate combination for every device.
    /// </summary>
    [Range(1, 30_000)]
    public int MaxLabelSets { get; set; } = 10_000;

    /// <summary>
    /// A device that has sent no request for this many whole days (UTC) is silent. Jobs neither count nor sample it until its next request.
    /// Default 2. Raise it if your devices connect less often.
    /// </summary>
    [Range(1, 10_000)]
    public int SilentDays { get; set; } = 2;
}
