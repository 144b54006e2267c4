using OrleansMl.Core.Work;

namespace OrleansMl.Grains.Work;

/// <summary>The pool operations used by tasks. Implemented by the pool grain.</summary>
[Alias("oml.IWorkPool")]
internal interface IWorkPool : IGrainWithStringKey
{
    /// <summary>Enqueues a task durably. Has no effect if the task is already queued or leased.</summary>
    /// <param name="work">The task and its resource requirements.</param>
    /// <param name="limit">Maximum queued tasks of this type, or null for no limit.</param>
    /// <exception cref="Contracts.OverloadedException">The queue is full.</exception>
    [Alias("Enqueue")]
    Task EnqueueAsync(PooledWork work, int? limit, CancellationToken cancellationToken);

    /// <summary>Removes a task from the queue and ends its lease, if any.</summary>
    [Alias("Remove")]
    Task RemoveAsync(WorkKey work, CancellationToken cancellationToken);

    /// <summary>Frees the slots of an ended attempt and optionally requeues the task at its original position.</summary>
    [Alias("EndLease")]
    Task EndLeaseAsync(
        PooledWork work,
        int attempt,
        string leaseId,
        bool requeue,
        CancellationToken cancellationToken
    );

    /// <summary>Returns the task's 1-based queue position, or null if it is not queued.</summary>
    [Alias("GetPosition")]
    Task<int?> GetPositionAsync(WorkKey work, CancellationToken cancellationToken);
}
