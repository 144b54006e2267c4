using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Serving.Jobs;

/// <summary>
/// Assigns jobs to serving silos. The cluster has one instance, with the key <see cref="Key"/>. It persists nothing: the job grains
/// and their catalogue rows are the source of truth.
/// </summary>
[Alias("oml.IJobPoolGrain")]
[ClientAccess(Permission.None)]
public interface IJobPoolGrain : IGrainWithStringKey
{
    /// <summary>The only key.</summary>
    const string Key = "jobs";

    /// <summary>Adds a job to the queue.</summary>
    /// <exception cref="OverloadedException">Too many jobs are queued.</exception>
    [Alias("Enqueue")]
    Task EnqueueAsync(string job, CancellationToken cancellationToken);

    /// <summary>Removes a job that must stop or has ended.</summary>
    [Alias("Remove")]
    Task RemoveAsync(string job, CancellationToken cancellationToken);

    /// <summary>Records a silo's running jobs and returns the jobs to start and stop.</summary>
    [Alias("Heartbeat")]
    Task<JobOrders> HeartbeatAsync(JobHeartbeat heartbeat, CancellationToken cancellationToken);
}
