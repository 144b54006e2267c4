using OrleansMl.Contracts.Training;
using OrleansMl.Core.Work;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Work;

namespace OrleansMl.Grains.Work;

/// <summary>The calls that the pool makes to tasks and to the silos that run them.</summary>
internal sealed class WorkCalls(IGrainFactory grains)
{
    /// <summary>Starts the next attempt under a lease and returns its number, or 0 if the task no longer needs to run.</summary>
    public Task<int> StartAsync(SlotLease lease, CancellationToken cancellationToken) =>
        Silo(lease)
            .StartAsync(
                lease.Work,
                [lease.Slot, .. lease.MoreSlots],
                lease.LeaseId,
                cancellationToken
            );

    /// <summary>Stops the attempt that runs under a lease, if any.</summary>
    public Task StopAsync(SlotLease lease, CancellationToken cancellationToken) =>
        Silo(lease).StopAsync(lease.Work, cancellationToken);

    /// <summary>Notifies a task that an attempt ended without a result.</summary>
    public Task EndAttemptAsync(
        WorkKey work,
        AttemptEnd end,
        CancellationToken cancellationToken
    ) => Item(work).EndAttemptAsync(end, cancellationToken);

    /// <summary>Completes any interrupted transition and returns the task's status, or null if the task does not exist.</summary>
    public Task<WorkStatus?> RepairAsync(WorkKey work, CancellationToken cancellationToken) =>
        Item(work).RepairAsync(cancellationToken);

    private IWorkItem Item(WorkKey work) =>
        grains.GetGrain<IWorkItem>(grains.CreateGrainId(work.Type, work.Id));

    private ISiloWorkGrain Silo(SlotLease lease) => grains.GetGrain<ISiloWorkGrain>(lease.Silo);
}
