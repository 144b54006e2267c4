using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Serving.Jobs;

/// <summary>
/// The job queue of release 0.1.0, kept so that older programs still compile. No grain implements this interface, because scoring
/// jobs now wait in the same queue as other tasks.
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

    /// <summary>Removes a job from the queue when the job must stop or has ended.</summary>
    [Alias("Remove")]
    Task RemoveAsync(string job, CancellationToken cancellationToken);

    /// <summary>Records a silo's running jobs and returns the jobs to start and stop.</summary>
    [Alias("Heartbeat")]
    Task<JobOrders> HeartbeatAsync(JobHeartbeat heartbeat, CancellationToken cancellationToken);
}
