using System.Runtime.ExceptionServices;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Artifacts;
using OrleansMl.Services.Operations;

namespace OrleansMl.Services.Work.Shards;

/// <summary>One attempt's results on the job's own silo.</summary>
/// <param name="prefix">Where results are cached; null if they are not.</param>
internal sealed class ShardRun<TJob, TShard, TResult>(
    IShardWork<TJob, TShard, TResult> work,
    ShardJob<TJob, TShard> job,
    string? prefix,
    ShardCache cache,
    ShardLanes lanes,
    ILocalArtifacts artifacts,
    TimeProvider time
) : IDisposable
    where TResult : class, IShardResult
{
    // Results further ahead of the reader are read from the cache again.
    private const int MaxResultsInMemory = 16;

    private readonly TaskCompletionSource<Outcome>?[] _outcomes =
    [
        .. job.Shards.Select(_ => new TaskCompletionSource<Outcome>(
            TaskCreationOptions.RunContinuationsAsynchronously
        )),
    ];

    private readonly long _total = job.Shards.Sum(shard => shard.Size);
    private readonly SemaphoreSlim _opening = new(1);
    private readonly SemaphoreSlim _reporting = new(1);
    private IShardWorker<TShard, TResult>? _worker;
    private long _done;
    private volatile int _next;

    public IReadOnlyList<string> Hashes { get; } =
    [.. job.Shards.Select(shard => ShardCache.HashOf(shard.Key))];

    /// <summary>Looks the shards up in the cache, and returns the others.</summary>
    public async Task<IReadOnlyList<int>> FindMissingAsync(CancellationToken cancellationToken)
    {
        var cached = prefix is null ? null : await cache.ListAsync(prefix, cancellationToken);
        List<int> missing = [];
        foreach (var (index, hash) in Hashes.Index())
        {
            if (cached?.Contains(hash) is not true)
            {
                missing.Add(index);
                continue;
            }

            _outcomes[index]!.SetResult(new(Stored: [.. cached[hash]]));
            _done += job.Shards[index].Size;
        }

        await ReportAsync(size: 0, cancellationToken);
        return missing;
    }

    /// <summary>Computes shards and collects those of helpers until the queue is empty. Errors go to <see cref="GetAsync"/>.</summary>
    public Task ComputeAsync(ShardQueue queue, CancellationToken stop) =>
        Task.WhenAll(
            Enumerable
                .Range(0, Math.Min(job.MaxConcurrency, lanes.Count))
                .Select(_ => RunLaneAsync(queue, stop))
        );

    /// <summary>Waits for a shard's result. Call it once for each shard, in order.</summary>
    public async Task<TResult> GetAsync(int index, CancellationToken cancellationToken)
    {
        _next = index;
        var outcome = await _outcomes[index]!.Task.WaitAsync(cancellationToken);
        _outcomes[index] = null;

        outcome.Error?.Throw();
        if (outcome.Result is { } result)
            return result;

        foreach (var id in outcome.Stored)
        {
            if (await cache.ReadAsync<TResult>(id, cancellationToken) is { } stored)
                return stored;
        }
        return (
            await StoreAsync(index, ComputeAsync(index, cancellationToken), cancellationToken)
        ).Result!;
    }

    public void Dispose()
    {
        _worker?.Dispose();
        _opening.Dispose();
        _reporting.Dispose();
    }

    // Storing a result and fetching a helper's are mostly waiting, so the lane continues with the next shard meanwhile.
    private async Task RunLaneAsync(ShardQueue queue, CancellationToken stop)
    {
        await using var finishing = new OverlappedTasks(ShardLanes.MaxFinishing);
        while (await TakeAsync(queue, stop) is var (index, helped))
        {
            if (helped is { } id)
            {
                await finishing.AddAsync(FinishAsync(queue, index, FetchAsync(id, stop), stop));
                continue;
            }

            var began = time.GetTimestamp();
            var computing = ComputeAsync(index, stop);
            await ((Task)computing).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            queue.RecordDuration(time.GetElapsedTime(began));
            await finishing.AddAsync(
                FinishAsync(queue, index, StoreAsync(index, computing, stop), stop)
            );
        }
    }

    private async Task FinishAsync(
        ShardQueue queue,
        int index,
        Task<Outcome> pending,
        CancellationToken stop
    )
    {
        Outcome outcome;
        try
        {
            outcome = await pending;
            await ReportAsync(job.Shards[index].Size, stop);
        }
        catch (Exception error)
        {
            queue.StopAfter(index);
            outcome = new([], Error: ExceptionDispatchInfo.Capture(error));
        }

        var isFarAhead = outcome.Stored.Length > 0 && index > _next + MaxResultsInMemory;
        _outcomes[index]!.SetResult(isFarAhead ? outcome with { Result = null } : outcome);
    }

    private static async Task<(int, ArtifactId?)?> TakeAsync(
        ShardQueue queue,
        CancellationToken stop
    )
    {
        try
        {
            return await queue.TakeAsync(stop);
        }
        catch (OperationCanceledException)
        {
            return null;
        }
    }

    // Without a shared store, only the helper's disk has the files, and the job must survive its loss.
    // The reader computes a result that is lost already.
    private async Task<Outcome> FetchAsync(ArtifactId id, CancellationToken stop)
    {
        if (await cache.ReadAsync<TResult>(id, stop) is not { } result)
            return new(Stored: []);

        if (artifacts.IsShared)
            return new([id], result);

        try
        {
            foreach (var file in result.GetFiles().Append(id))
                (await artifacts.AcquireAsync(file, stop)).Dispose();
            return new([id], result);
        }
        catch (Exception error) when (ShardCache.IsLost(error))
        {
            return new(Stored: []);
        }
    }

    private async Task<TResult> ComputeAsync(int index, CancellationToken stop)
    {
        var worker = await OpenAsync(stop);
        return await lanes.RunAsync(() => worker.RunAsync(job.Shards[index].Shard, stop), stop);
    }

    private async Task<Outcome> StoreAsync(
        int index,
        Task<TResult> computing,
        CancellationToken stop
    )
    {
        var result = await computing;
        return new(
            prefix is null ? [] : [await cache.WriteAsync(prefix, Hashes[index], result, stop)],
            result
        );
    }

    private async Task<IShardWorker<TShard, TResult>> OpenAsync(CancellationToken stop)
    {
        await _opening.WaitAsync(stop);
        try
        {
            return _worker ??= await work.OpenAsync(job.Job, stop);
        }
        finally
        {
            _opening.Release();
        }
    }

    private async Task ReportAsync(long size, CancellationToken stop)
    {
        if (job.Report is not { } report)
            return;

        await _reporting.WaitAsync(stop);
        try
        {
            _done += size;
            await report(
                new WorkProgress
                {
                    Done = _done,
                    Total = _total,
                    Unit = job.Unit,
                }
            );
        }
        finally
        {
            _reporting.Release();
        }
    }

    private sealed record Outcome(
        ArtifactId[] Stored,
        TResult? Result = null,
        ExceptionDispatchInfo? Error = null
    );
}
