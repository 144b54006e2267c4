using OrleansMl.Contracts.Documents;

namespace OrleansMl.Contracts.Serving;

/// <summary>
/// How concurrent requests to a version are batched and queued. An imported version is batched only if its inputs and outputs share
/// one named first dimension and a check at import produced the same predictions with and without batching.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.BatchingPolicy")]
public sealed record BatchingPolicy
{
    /// <summary>The default policy, used for a model without this section.</summary>
    public static BatchingPolicy Default { get; } = new();

    /// <summary>Whether queued requests are batched. If false, they run one at a time in the same order. Default true.</summary>
    [Id(0)]
    public bool Enabled { get; init; } = true;

    /// <summary>
    /// The maximum number of rows per batch; a larger request runs alone. On a CPU, batches of 8 rows already give most of the throughput
    /// gain. Larger batches add latency, because every request waits for the whole batch. Default 32; 1 to 4,096.
    /// </summary>
    [Id(1)]
    [Range(1, 4_096)]
    public int MaxBatchSize { get; init; } = 32;

    /// <summary>
    /// How long the first request of a batch waits for others, in microseconds, even when the model is idle. With 0, no delay is added,
    /// and only requests that queue up while the model is busy are batched. Default 0; at most 10,000,000.
    /// </summary>
    [Id(2)]
    [Range(0, 10_000_000)]
    public long MaxQueueDelayMicroseconds { get; init; }

    /// <summary>
    /// The maximum number of queued requests per version and silo; further requests are rejected (429). This bounds memory use and the
    /// duration of an overload. Default 1,024; 1 to 1,000,000.
    /// </summary>
    [Id(3)]
    [Range(1, 1_000_000)]
    public int QueueLimit { get; init; } = 1_024;

    /// <summary>
    /// The number of priority levels; 1 is the highest. A request whose priority exceeds this number gets the lowest priority. Default 10;
    /// 1 to 100.
    /// </summary>
    [Id(4)]
    [Range(1, 100)]
    public int PriorityLevels { get; init; } = 10;

    /// <summary>The priority of requests that specify none. Default 5; 1 to <see cref="PriorityLevels"/>.</summary>
    [Id(5)]
    public int DefaultPriority { get; init; } = 5;

    /// <summary>
    /// The timeout for queueing and execution of a request that specifies none, in microseconds. A request is rejected immediately (503) if
    /// the batches ahead of it are expected to take too long. An expired request is never executed. 0 means no limit. Default 0; at most
    /// 3,600,000,000.
    /// </summary>
    [Id(6)]
    [Range(0, 3_600_000_000)]
    public long DefaultTimeoutMicroseconds { get; init; }

    /// <summary>The number of concurrent executions of a version per silo; 0 means the silo's number of inference threads. Default 0; at most 1,024.</summary>
    [Id(7)]
    [Range(0, 1_024)]
    public int Instances { get; init; }

    /// <summary>
    /// Whether to batch requests even if it was not verified that batching preserves predictions. Enable this only if each row's prediction
    /// depends on that row alone. The setting has no effect unless all inputs and outputs have a batch dimension. Default false.
    /// </summary>
    [Id(8)]
    public bool AssumeIndependentRows { get; init; }
}
