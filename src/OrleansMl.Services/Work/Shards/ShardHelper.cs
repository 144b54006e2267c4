using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Services.Operations;

namespace OrleansMl.Services.Work.Shards;

/// <inheritdoc/>
internal sealed class ShardHelper<TWork, TJob, TShard, TResult>(
    TWork work,
    ShardCache cache,
    ShardLanes lanes
) : IShardHelper
    where TWork : IShardWork<TJob, TShard, TResult>
    where TResult : class, IShardResult
{
    public async Task<int> RunAsync(
        ISiloShardsGrain leader,
        string queue,
        SharedJob job,
        CancellationToken stop
    )
    {
        if (!work.Helps)
            return 0;

        using var worker = await work.OpenAsync(FromJson<TJob>(job.Job), stop);
        var counts = await Task.WhenAll(
            Enumerable
                .Range(0, Math.Min(job.MaxConcurrency, lanes.Count))
                .Select(_ => RunLaneAsync())
        );
        return counts.Sum();

        // A shard is taken only once a lane is free, so that a busy silo delays none.
        async Task<int> RunLaneAsync()
        {
            var count = 0;
            await using var finishing = new OverlappedTasks(ShardLanes.MaxFinishing);
            while (await lanes.RunAsync(ComputeNextAsync, stop) is var (taken, result))
            {
                await finishing.AddAsync(FinishAsync(taken, result));
                if (!result.IsCompletedSuccessfully)
                    break;
                count++;
            }
            return count;
        }

        async Task<(ShardAssignment, Task<TResult>)?> ComputeNextAsync()
        {
            if (await leader.TakeAsync(queue, stop) is not { } taken)
                return null;

            var result = ComputeAsync(taken);
            await ((Task)result).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return (taken, result);
        }

        async Task<TResult> ComputeAsync(ShardAssignment taken) =>
            await worker.RunAsync(FromJson<TShard>(taken.Shard), stop);

        async Task FinishAsync(ShardAssignment taken, Task<TResult> result)
        {
            ArtifactId? stored = null;
            try
            {
                stored = await cache.WriteAsync(job.CachePrefix, taken.Hash, await result, stop);
            }
            catch (InvalidInputException)
            {
                // The message may quote a row, so only the job's own task reports it.
            }
            finally
            {
                await leader.FinishAsync(queue, taken.Index, stored, CancellationToken.None);
            }
        }
    }

    private static T FromJson<T>(string json) =>
        JsonSerializer.Deserialize<T>(json, ContractsJson.Options)!;
}
