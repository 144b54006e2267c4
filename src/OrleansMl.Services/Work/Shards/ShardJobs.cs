using System.Runtime.CompilerServices;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Core.Artifacts;

namespace OrleansMl.Services.Work.Shards;

/// <summary>Runs a job shard by shard: it reuses cached results, computes the others, and lets other silos take some if there are many.</summary>
public sealed class ShardJobs(
    ShardCache cache,
    ShardLanes lanes,
    ILocalArtifacts artifacts,
    IOptions<ShardOptions> options,
    IServiceProvider services,
    TimeProvider time
)
{
    /// <summary>
    /// Returns the results in the order of the shards, as they become ready. A failed shard throws when its turn comes. The results'
    /// files are protected until the calling attempt ends. A shard must not run another job.
    /// </summary>
    public async IAsyncEnumerable<TResult> RunAsync<TJob, TShard, TResult>(
        IShardWork<TJob, TShard, TResult> work,
        ShardJob<TJob, TShard> job,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
        where TResult : class, IShardResult
    {
        var prefix = ChooseCache(work.Kind, job);
        using var run = new ShardRun<TJob, TShard, TResult>(
            work,
            job,
            prefix,
            cache,
            lanes,
            artifacts,
            time
        );
        var missing = await run.FindMissingAsync(cancellationToken);
        var queue = new ShardQueue(missing, time);

        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        if (prefix is not null)
            Share(work.Kind, job, prefix, missing, queue, stop.Token);
        var computing = run.ComputeAsync(queue, stop.Token);
        try
        {
            for (var index = 0; index < job.Shards.Count; index++)
                yield return await run.GetAsync(index, cancellationToken);
        }
        finally
        {
            await stop.CancelAsync();
            await computing;
        }

        if (prefix is not null)
            await cache.TrimAsync(
                prefix,
                job.Holder is null ? new HashSet<string>() : [.. run.Hashes],
                cancellationToken
            );
    }

    /// <summary>Runs a job whose worker on this silo is already open. The caller disposes the worker.</summary>
    /// <param name="kind">The work that opens the job on other silos.</param>
    public IAsyncEnumerable<TResult> RunAsync<TJob, TShard, TResult>(
        string kind,
        IShardWorker<TShard, TResult> worker,
        ShardJob<TJob, TShard> job,
        CancellationToken cancellationToken
    )
        where TResult : class, IShardResult =>
        RunAsync(new OpenWork<TJob, TShard, TResult>(kind, worker), job, cancellationToken);

    /// <summary>Returns whether other silos would take shards of a job of this size.</summary>
    public bool WouldShare(string role, long rows) => ListHelpers(role, rows).Count > 0;

    private IReadOnlyList<string> ListHelpers(string role, long rows) =>
        rows < options.Value.MinSharedRows
            ? []
            : services.GetRequiredService<SharedQueues>().ListHelpers(role);

    // A task's only shard is never resumed.
    private static string? ChooseCache<TJob, TShard>(string kind, ShardJob<TJob, TShard> job) =>
        job is { Holder: null } and ({ Shards.Count: <= 1 } or { TaskId: null })
            ? null
            : ShardCache.PrefixOf(job.Holder ?? $"{job.TaskType}/{job.TaskId}", kind);

    private void Share<TJob, TShard>(
        string kind,
        ShardJob<TJob, TShard> job,
        string prefix,
        IReadOnlyList<int> missing,
        ShardQueue queue,
        CancellationToken stop
    )
    {
        var rows = missing.Sum(index => job.Shards[index].Size) / job.SizePerRow;
        if (job.Role is null || job.TaskId is null || missing.Count < 2)
            return;
        if (ListHelpers(job.Role, rows) is not { Count: > 0 } helpers)
            return;

        var queues = services.GetRequiredService<SharedQueues>();
        var shared = new SharedJob(kind, ToJson(job.Job), prefix, job.MaxConcurrency);

        // Not awaited, because cancelling the helper of a dead silo takes as long as noticing its death.
        _ = queues.ShareAsync(
            job.TaskId,
            new(shared, queue, Assign),
            helpers.Take(missing.Count - 1),
            stop
        );

        ShardAssignment Assign(int index) =>
            new(index, ShardCache.HashOf(job.Shards[index].Key), ToJson(job.Shards[index].Shard));
    }

    private static string ToJson<T>(T value) =>
        JsonSerializer.Serialize(value, ContractsJson.Options);

    private sealed class OpenWork<TJob, TShard, TResult>(
        string kind,
        IShardWorker<TShard, TResult> worker
    ) : IShardWork<TJob, TShard, TResult>, IShardWorker<TShard, TResult>
        where TResult : class, IShardResult
    {
        public string Kind => kind;

        public Task<IShardWorker<TShard, TResult>> OpenAsync(
            TJob job,
            CancellationToken cancellationToken
        ) => Task.FromResult<IShardWorker<TShard, TResult>>(this);

        public Task<TResult> RunAsync(TShard shard, CancellationToken cancellationToken) =>
            worker.RunAsync(shard, cancellationToken);

        public void Dispose() { }
    }
}
