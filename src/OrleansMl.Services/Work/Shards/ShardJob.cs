using OrleansMl.Contracts.Work;
using OrleansMl.Core.Operations;

namespace OrleansMl.Services.Work.Shards;

/// <summary>The shards of a task, and the rules for running them.</summary>
/// <param name="TaskId">The task that waits for the results. Without one, the job stays in this process.</param>
/// <param name="Job">What all shards share.</param>
public sealed record ShardJob<TJob, TShard>(
    string? TaskId,
    TJob Job,
    IReadOnlyList<ShardInput<TShard>> Shards
)
{
    /// <summary>
    /// The owner of the cached results, such as <c>dataset/orders</c>, <c>feature/customers</c> or <c>work/ID</c>; its deletion drops
    /// them. A finished job drops the other results of its kind there. If null, results are kept only for a later attempt of the task.
    /// </summary>
    public string? Holder { get; init; }

    /// <summary>The prefix of the task's artifact references.</summary>
    public string TaskType { get; init; } = "work";

    /// <summary>Receives the total size of the finished shards, one call at a time.</summary>
    public Func<WorkProgress, Task>? Report { get; init; }

    /// <summary>The unit of the shards' sizes.</summary>
    public string Unit { get; init; } = "rows";

    /// <summary>The size that is about as much work as one row of a table.</summary>
    public long SizePerRow { get; init; } = 1;

    /// <summary>The role of the silos that may take shards; null keeps the job in this process.</summary>
    public string? Role { get; init; } = SiloRoles.Train;

    /// <summary>The most shards that run at once on one silo, which also never runs more than it has cores.</summary>
    public int MaxConcurrency { get; init; } = int.MaxValue;
}
