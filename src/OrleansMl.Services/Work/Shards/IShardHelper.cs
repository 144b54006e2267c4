namespace OrleansMl.Services.Work.Shards;

/// <summary>Computes the shards of one kind of work for another silo.</summary>
internal interface IShardHelper
{
    /// <summary>Takes shards until none is left, and returns their number.</summary>
    Task<int> RunAsync(
        ISiloShardsGrain leader,
        string queue,
        SharedJob job,
        CancellationToken stop
    );
}
