using OrleansMl.Contracts.Training;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Work;

namespace OrleansMl.Services.Work.PreviousRelease;

/// <summary>
/// Until the upgrade is finished, reaches training runs and their slots through the interfaces that both releases implement. On a silo
/// of release 0.2.0 a run is no <see cref="IWorkItem"/>, and the silo's <see cref="WorkRunner"/> would fail it as an unknown kind.
/// </summary>
internal sealed class Release020Calls(
    IWorkCalls current,
    IGrainFactory grains,
    IClusterUpgrade upgrade
) : IWorkCalls
{
    // Starting needs no local supervisor, so it works from the pool's silo.
    private readonly TrainingRunner _runner = new(grains);

    public async Task<int> StartAsync(SlotLease lease, CancellationToken cancellationToken) =>
        await AppliesAsync(lease.Work, cancellationToken)
            ? await _runner.StartAsync(lease.Work, [lease.Slot], lease.LeaseId, cancellationToken)
            : await current.StartAsync(lease, cancellationToken);

    public async Task StopAsync(SlotLease lease, CancellationToken cancellationToken)
    {
        if (await AppliesAsync(lease.Work, cancellationToken))
            await grains
                .GetGrain<IComputeSlotGrain>(lease.Slot)
                .StopAsync(new TrainingRunId(lease.Work.Id), lease.Attempt, cancellationToken);
        else
            await current.StopAsync(lease, cancellationToken);
    }

    public async Task EndAttemptAsync(
        WorkKey work,
        AttemptEnd end,
        CancellationToken cancellationToken
    )
    {
        if (await AppliesAsync(work, cancellationToken))
            await grains
                .GetGrain<ITrainingRunGrain>(work.Id)
                .EndAttemptAsync(end, cancellationToken);
        else
            await current.EndAttemptAsync(work, end, cancellationToken);
    }

    public async Task<WorkStatus?> RepairAsync(WorkKey work, CancellationToken cancellationToken) =>
        await AppliesAsync(work, cancellationToken)
            ? (
                await grains.GetGrain<ITrainingRunRepair>(work.Id).RepairAsync(cancellationToken)
            )?.For(work)
            : await current.RepairAsync(work, cancellationToken);

    private async Task<bool> AppliesAsync(WorkKey work, CancellationToken cancellationToken) =>
        work.Type == WorkKey.RunType && await Release020.MayRunAsync(upgrade, cancellationToken);
}
