using OrleansMl.Contracts.Training;
using OrleansMl.Core.Work;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Work;

namespace OrleansMl.Grains.Work;

/// <summary>Calls tasks of every type through <see cref="IWorkItem"/>, and their silos through <see cref="ISiloWorkGrain"/>.</summary>
internal sealed class WorkCalls(IGrainFactory grains) : IWorkCalls
{
    public Task<int> StartAsync(SlotLease lease, CancellationToken cancellationToken) =>
        Silo(lease)
            .StartAsync(
                lease.Work,
                [lease.Slot, .. lease.MoreSlots],
                lease.LeaseId,
                cancellationToken
            );

    public Task StopAsync(SlotLease lease, CancellationToken cancellationToken) =>
        Silo(lease).StopAsync(lease.Work, cancellationToken);

    public Task EndAttemptAsync(
        WorkKey work,
        AttemptEnd end,
        CancellationToken cancellationToken
    ) => Item(work).EndAttemptAsync(end, cancellationToken);

    public Task<WorkStatus?> RepairAsync(WorkKey work, CancellationToken cancellationToken) =>
        Item(work).RepairAsync(cancellationToken);

    private IWorkItem Item(WorkKey work) =>
        grains.GetGrain<IWorkItem>(grains.CreateGrainId(work.Type, work.Id));

    private ISiloWorkGrain Silo(SlotLease lease) => grains.GetGrain<ISiloWorkGrain>(lease.Silo);
}
