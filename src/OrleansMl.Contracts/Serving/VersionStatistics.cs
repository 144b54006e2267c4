using OrleansMl.Contracts.Models;

namespace OrleansMl.Contracts.Serving;

/// <summary>
/// The inference statistics of a model version on one silo, or summed over all silos. Counting begins when a silo starts. The fields
/// follow the statistics extension of the Open Inference Protocol.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.VersionStatistics")]
public sealed record VersionStatistics
{
    /// <summary>The version.</summary>
    [Id(0)]
    public required ModelVersionId Version { get; init; }

    /// <summary>When the last request was served, in Unix milliseconds, or 0 if no request has been served.</summary>
    [Id(1)]
    public long LastInferenceMilliseconds { get; init; }

    /// <summary>The number of rows served, including cache hits.</summary>
    [Id(2)]
    public long InferenceCount { get; init; }

    /// <summary>The number of model executions, which is lower than the number of requests when requests are batched.</summary>
    [Id(3)]
    public long ExecutionCount { get; init; }

    /// <summary>The count and total duration of successful requests, timed from their arrival.</summary>
    [Id(4)]
    public DurationStatistics Success { get; init; }

    /// <summary>The count and total duration of requests that were rejected, timed out, were cancelled or failed in the model.</summary>
    [Id(5)]
    public DurationStatistics Fail { get; init; }

    /// <summary>The time that requests spent in the queue, counted once per request.</summary>
    [Id(6)]
    public DurationStatistics Queue { get; init; }

    /// <summary>The time spent combining inputs into a batch, counted once for each request in the batch.</summary>
    [Id(7)]
    public DurationStatistics ComputeInput { get; init; }

    /// <summary>The time spent executing the model, counted once for each request in the batch.</summary>
    [Id(8)]
    public DurationStatistics ComputeInfer { get; init; }

    /// <summary>
    /// The time spent splitting a batch's output into one response per request. This time is counted once for each request in the batch.
    /// </summary>
    [Id(9)]
    public DurationStatistics ComputeOutput { get; init; }

    /// <summary>Cache hits.</summary>
    [Id(10)]
    public DurationStatistics CacheHit { get; init; }

    /// <summary>The count and total duration of cache misses, including the time to insert the response into the cache.</summary>
    [Id(11)]
    public DurationStatistics CacheMiss { get; init; }

    /// <summary>The statistics by batch size, smallest first.</summary>
    [Id(12)]
    public IReadOnlyList<BatchStatistics> Batches { get; init; } = [];

    /// <summary>
    /// How much of the silos' memory budgets this version currently takes up, in bytes.
    /// </summary>
    [Id(13)]
    public long MemoryBytes { get; init; }

    /// <summary>The statistics for the last five minutes.</summary>
    [Id(14)]
    public RecentCalls Recent { get; init; }

    /// <summary>The device on each silo that has loaded the version, or null if its serving policy requests no GPU.</summary>
    [Id(15)]
    public IReadOnlyList<ModelPlacement>? Placements { get; init; }

    /// <summary>The engine on each silo that has loaded the version, or null if none has.</summary>
    [Id(16)]
    public IReadOnlyList<ServingEngine>? Engines { get; init; }
}
