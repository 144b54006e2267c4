using Microsoft.Extensions.DependencyInjection;
using Orleans.Concurrency;
using Orleans.Placement;
using OrleansMl.Core.Work;
using OrleansMl.Grains.Operations;
using OrleansMl.Services.Work;

namespace OrleansMl.Grains.Work;

/// <summary>Forwards calls to the task's <see cref="IAttemptRunner"/> on the silo named by its key.</summary>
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
    ) => GetRunner(work).StartAsync(work, slots, leaseId, cancellationToken);

    public Task StopAsync(WorkKey work, CancellationToken cancellationToken) =>
        GetRunner(work).StopAsync(work);

    private IAttemptRunner GetRunner(WorkKey work) =>
        ServiceProvider.GetKeyedService<IAttemptRunner>(work.Type) ?? runner;
}
