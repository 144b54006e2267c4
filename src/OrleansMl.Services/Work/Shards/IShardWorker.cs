namespace OrleansMl.Services.Work.Shards;

/// <summary>Computes the shards of one job on one silo, several at a time.</summary>
public interface IShardWorker<in TShard, TResult> : IDisposable
{
    /// <summary>Computes a shard. It may run more than once, and must keep CPU-bound work off the thread pool.</summary>
    Task<TResult> RunAsync(TShard shard, CancellationToken cancellationToken);
}
