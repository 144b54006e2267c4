using Orleans.Concurrency;
using Orleans.Placement;
using OrleansMl.Core.Work;
using OrleansMl.Grains.Operations;
using OrleansMl.Services.Work;

namespace OrleansMl.Grains.Work;

/// <summary>Forwards calls to the <see cref="WorkRunner"/> of the silo named by its key.</summary>
[GrainType("silo-work")]
[Immovable]
[Reentrant]
[OnNamedSilo]
internal sealed class SiloWorkGrain(WorkRunner runner) : Grain, ISiloWorkGrain
{
    public Task<int> StartAsync(
        WorkKey work,
        IReadOnlyList<string> slots,
        string leaseId,
        CancellationToken cancellationToken
    ) => runner.StartAsync(work, slots, leaseId, cancellationToken);

    public Task StopAsync(WorkKey work, CancellationToken cancellationToken) =>
        runner.StopAsync(work);
}
