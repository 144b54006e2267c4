using OrleansMl.Services.Work.Shards;

namespace OrleansMl.Services.Features.Segments;

/// <summary>A worker that holds nothing open between its shards.</summary>
internal sealed class ShardFunction<TShard, TResult>(
    Func<TShard, CancellationToken, Task<TResult>> run
) : IShardWorker<TShard, TResult>
{
    public Task<TResult> RunAsync(TShard shard, CancellationToken cancellationToken) =>
        run(shard, cancellationToken);

    public void Dispose() { }
}
