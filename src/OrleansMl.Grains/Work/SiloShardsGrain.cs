using Orleans.Concurrency;
using Orleans.Placement;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Grains.Operations;
using OrleansMl.Services.Work.Shards;

namespace OrleansMl.Grains.Work;

/// <summary>Forwards helpers' calls to the queues of the silo named by its key.</summary>
[GrainType("silo-shards")]
[Immovable]
[Reentrant]
[OnNamedSilo]
internal sealed class SiloShardsGrain(SharedQueues queues) : Grain, ISiloShardsGrain
{
    public Task<SharedJob?> GetJobAsync(string queue, CancellationToken cancellationToken) =>
        Task.FromResult(
            queues.Find(queue) is { Queue.HasWaiting: true } shared ? shared.Job : null
        );

    public Task<ShardAssignment?> TakeAsync(string queue, CancellationToken cancellationToken) =>
        Task.FromResult(
            queues.Find(queue) is { } shared && shared.Queue.TakeForHelper() is { } index
                ? shared.Assign(index)
                : null
        );

    public Task FinishAsync(
        string queue,
        int index,
        ArtifactId? result,
        CancellationToken cancellationToken
    )
    {
        queues.Find(queue)?.Queue.FinishForHelper(index, result);
        return Task.CompletedTask;
    }
}
