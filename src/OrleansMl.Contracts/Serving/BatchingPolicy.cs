using OrleansMl.Contracts.Documents;

namespace OrleansMl.Contracts.Serving;

/// <summary>
/// The settings for batching and queueing concurrent requests to a model version. An imported model is batched only if all its inputs
/// and outputs have the same named first dimension. Batching an imported model also requires that a check at import produced the same
/// predictions with and without batching.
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
    /// The maximum number of rows per batch. A request with more rows than the maximum runs in a batch of its own. On a CPU, batches
    /// of 8 rows already give most of the throughput gain. Larger batches add latency, because every request waits for the whole
    /// batch. Default 32; 1 to 4,096.
    /// </summary>
    [Id(1)]
    [Range(1, 4_096)]
    public int MaxBatchSize { get; init; } = 32;

    /// <summary>
    /// How long the first request of a batch waits for more requests, in microseconds, even when the model is idle. With a delay of
    /// 0, only requests that queue up while the model is busy are batched. Default 0; at most 10,000,000.
    /// </summary>
    [Id(2)]
    [Range(0, 10_000_000)]
    public long MaxQueueDelayMicroseconds { get; init; }

    /// <summary>
    /// The maximum number of queued requests per version and silo; further requests are rejected (429). The queue limit bounds memory
    /// use and the duration of an overload. Default 1,024; 1 to 1,000,000.
    /// </summary>
    [Id(3)]
    [Range(1, 1_000_000)]
    public int QueueLimit { get; init; } = 1_024;

    /// <summary>
    /// The number of request priority levels, where level 1 is the highest priority. A request whose priority number exceeds the
    /// number of levels gets the lowest priority. Default 10; 1 to 100.
    /// </summary>
    [Id(4)]
    [Range(1, 100)]
    public int PriorityLevels { get; init; } = 10;

    /// <summary>The priority of requests that specify none. Default 5; 1 to <see cref="PriorityLevels"/>.</summary>
    [Id(5)]
    public int DefaultPriority { get; init; } = 5;

    /// <summary>
    /// The default request timeout in microseconds, which covers queueing and execution and applies to requests that set no timeout.
    /// A request is rejected immediately (503) if the batches ahead of it are expected to make it miss its timeout. A request that
    /// times out in the queue is never executed. A timeout of 0 means no time limit. Default 0; at most 3,600,000,000.
    /// </summary>
    [Id(6)]
    [Range(0, 3_600_000_000)]
    public long DefaultTimeoutMicroseconds { get; init; }

    /// <summary>
    /// The number of concurrent executions of a version per silo, or 0 to use the silo's number of inference threads. Default 0; at
    /// most 1,024.
    /// </summary>
    [Id(7)]
    [Range(0, 1_024)]
    public int Instances { get; init; }

    /// <summary>
    /// Whether to batch requests even if it was not verified that batching preserves predictions. Enable this setting only if each
    /// row's prediction depends on that row alone. The setting has no effect unless all inputs and outputs have a batch dimension.
    /// Default false.
    /// </summary>
    [Id(8)]
    public bool AssumeIndependentRows { get; init; }
}
