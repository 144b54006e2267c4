using OrleansMl.Contracts.Training;
using OrleansMl.Core.Work;

namespace OrleansMl.Services.Work;

/// <summary>The calls that the pool makes to tasks and to the silos that run them.</summary>
internal interface IWorkCalls
{
    /// <summary>Starts the next attempt under a lease and returns its number, or 0 if the task no longer needs to run.</summary>
    Task<int> StartAsync(SlotLease lease, CancellationToken cancellationToken);

    /// <summary>Stops the attempt that runs under a lease, if any.</summary>
    Task StopAsync(SlotLease lease, CancellationToken cancellationToken);

    /// <summary>Notifies a task that an attempt ended without a result.</summary>
    Task EndAttemptAsync(WorkKey work, AttemptEnd end, CancellationToken cancellationToken);

    /// <summary>Completes any interrupted transition and returns the task's status, or null if the task does not exist.</summary>
    Task<WorkStatus?> RepairAsync(WorkKey work, CancellationToken cancellationToken);
}
