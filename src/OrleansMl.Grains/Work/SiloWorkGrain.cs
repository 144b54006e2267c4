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
internal sealed class SiloWorkGrain(WorkRunner runner, IEnumerable<WorkKind> kinds)
    : Grain,
        ISiloWorkGrain
{
    public Task<int> StartAsync(
        WorkKey work,
        IReadOnlyList<string> slots,
        string leaseId,
        CancellationToken cancellationToken
    ) => GetRunner(work).StartAsync(work, slots, leaseId, cancellationToken);

    public Task CheckAsync(string kind, string document, CancellationToken cancellationToken)
    {
        WorkKind.Find(kinds, kind, fromOutside: true).Check(document);
        return Task.CompletedTask;
    }

    public Task StopAsync(WorkKey work, CancellationToken cancellationToken) =>
        GetRunner(work).StopAsync(work);

    private IAttemptRunner GetRunner(WorkKey work) =>
        ServiceProvider.GetKeyedService<IAttemptRunner>(work.Type) ?? runner;
}
