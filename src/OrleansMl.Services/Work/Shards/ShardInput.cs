namespace OrleansMl.Services.Work.Shards;

/// <summary>One shard of a job.</summary>
/// <param name="Key">Everything that the result depends on, including a version of the code that computes it.</param>
/// <param name="Size">The shard's part of the job's progress.</param>
public sealed record ShardInput<TShard>(TShard Shard, string Key, long Size);
