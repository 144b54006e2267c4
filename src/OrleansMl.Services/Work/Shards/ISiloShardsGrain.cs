using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Services.Work.Shards;

/// <summary>Hands out the shards of the jobs that run on the silo that the key names. A queue exists only while its attempt runs.</summary>
[Alias("oml.ISiloShardsGrain")]
internal interface ISiloShardsGrain : IGrainWithStringKey
{
    /// <summary>Returns a queue's job, or null if no shard is left to take.</summary>
    [Alias("GetJob")]
    Task<SharedJob?> GetJobAsync(string queue, CancellationToken cancellationToken);

    /// <summary>Takes the next shard, or returns null if none is left.</summary>
    [Alias("Take")]
    Task<ShardAssignment?> TakeAsync(string queue, CancellationToken cancellationToken);

    /// <summary>Reports a shard's stored result. Without one, the job's own silo computes the shard, and reports any error.</summary>
    [Alias("Finish")]
    Task FinishAsync(
        string queue,
        int index,
        ArtifactId? result,
        CancellationToken cancellationToken
    );
}
