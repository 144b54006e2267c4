using OrleansMl.Contracts.Documents;

namespace OrleansMl.Contracts.Serving;

/// <summary>
/// The settings for batching and queueing concurrent requests to a model version. An imported model is batched only if all its inputs
/// and outputs use the same name for their first dimension, such as <c>batch</c>. The model must also pass a check at import: it must
/// give the same predictions with and without batching.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.BatchingPolicy")]
public sealed record BatchingPolicy
{
    /// <summary>The default batching policy, used for a model whose serving policy has no <c>batching</c> section.</summary>
    public static BatchingPolicy Default { get; } = new();

    /// <summary>
    /// Whether queued requests are batched. If batching is disabled, queued requests run one at a time, in queue order. Default true.
    /// </summary>
    [Id(0)]
    public bool Enabled { get; init; } = true;

    /// <summary>
    /// The maximum number of rows per batch. A request with more rows than the maximum runs in a batch of its own. On a CPU, batches of 8
    /// rows already give most of the throughput gain. Larger batches add latency, because every request waits for the whole batch.
    /// Default 32. Must be from 1 to 4,096.
    /// </summary>
    [Id(1)]
    [Range(1, 4_096)]
    public int MaxBatchSize { get; init; } = 32;

    /// <summary>
    /// How long the first request of a batch waits for more requests, in microseconds. It waits even if the model is idle. With a delay
    /// of 0, batches form only when requests queue up behind a busy model. Default 0. Must be at most 10,000,000.
    /// </summary>
    [Id(2)]
    [Range(0, 10_000_000)]
    public long MaxQueueDelayMicroseconds { get; init; }

    /// <summary>
    /// The maximum number of queued requests per version and silo; further requests are rejected (429). This limits memory use, and the
    /// time that a silo needs to catch up after an overload. Default 1,024. Must be from 1 to 1,000,000.
    /// </summary>
    [Id(3)]
    [Range(1, 1_000_000)]
    public int QueueLimit { get; init; } = 1_024;

    /// <summary>
    /// The number of request priority levels, where level 1 is the highest priority. Larger numbers are capped: with 10 levels, priority
    /// 15 is treated as priority 10. Default 10. Must be from 1 to 100.
    /// </summary>
    [Id(4)]
    [Range(1, 100)]
    public int PriorityLevels { get; init; } = 10;

    /// <summary>The priority of requests that specify none. Default 5. Must be from 1 to <see cref="PriorityLevels"/>.</summary>
    [Id(5)]
    public int DefaultPriority { get; init; } = 5;

    /// <summary>
    /// The timeout for requests that do not set their own, in microseconds. It covers queueing and execution. A request is rejected
    /// immediately (503) if the queue looks too long to serve it in time. A request that times out in the queue is never executed. A
    /// timeout of 0 means no time limit. Default 0. Must be at most 3,600,000,000.
    /// </summary>
    [Id(6)]
    [Range(0, 3_600_000_000)]
    public long DefaultTimeoutMicroseconds { get; init; }

    /// <summary>
    /// How many batches each silo can run concurrently for one model version. The value 0 allows one per inference thread. Default 0.
    /// Must be at most 1,024.
    /// </summary>
    [Id(7)]
    [Range(0, 1_024)]
    public int Instances { get; init; }

    /// <summary>
    /// Whether to batch requests even if OrleansMl cannot verify that batching leaves the predictions unchanged. Enable this setting only
    /// if each row's prediction depends on that row alone. All inputs and outputs still need a batch dimension. Default false.
    /// </summary>
    [Id(8)]
    public bool AssumeIndependentRows { get; init; }
}
