namespace OrleansMl.Services.Work.Shards;

/// <summary>
/// The part of a job that <see cref="ShardJobs"/> runs for each shard, on any silo. The three types travel as JSON, and a result may
/// depend only on what <see cref="ShardInput{TShard}.Key"/> covers.
/// </summary>
public interface IShardWork<TJob, TShard, TResult>
    where TResult : class, IShardResult
{
    /// <summary>The name under which <see cref="ShardServiceCollectionExtensions.AddShardWork{TWork}"/> registers the work.</summary>
    string Kind { get; }

    /// <summary>Whether this silo takes shards of other silos.</summary>
    bool Helps => true;

    /// <summary>Prepares what all shards need. Each silo calls it at most once per attempt, and only if a shard is not cached.</summary>
    Task<IShardWorker<TShard, TResult>> OpenAsync(TJob job, CancellationToken cancellationToken);
}
