using OrleansMl.Contracts.Models;

namespace OrleansMl.Contracts.Serving;

/// <summary>The statistics of a model version since the silos started, as in the protocol's statistics extension, for one silo or summed over all.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.VersionStatistics")]
public sealed record VersionStatistics
{
    /// <summary>The version.</summary>
    [Id(0)]
    public required ModelVersionId Version { get; init; }

    /// <summary>When the last request was served, in Unix milliseconds; 0 if none was.</summary>
    [Id(1)]
    public long LastInferenceMilliseconds { get; init; }

    /// <summary>The number of rows served, including cache hits.</summary>
    [Id(2)]
    public long InferenceCount { get; init; }

    /// <summary>The number of model executions; lower than the number of requests when they are batched.</summary>
    [Id(3)]
    public long ExecutionCount { get; init; }

    /// <summary>Successful requests, timed from their arrival.</summary>
    [Id(4)]
    public DurationStatistics Success { get; init; }

    /// <summary>Failed requests: rejected, timed out, cancelled or failed in the model.</summary>
    [Id(5)]
    public DurationStatistics Fail { get; init; }

    /// <summary>The queue time, counted per request.</summary>
    [Id(6)]
    public DurationStatistics Queue { get; init; }

    /// <summary>The time spent combining inputs, counted for each request in the batch.</summary>
    [Id(7)]
    public DurationStatistics ComputeInput { get; init; }

    /// <summary>The time spent executing the model, counted for each request in the batch.</summary>
    [Id(8)]
    public DurationStatistics ComputeInfer { get; init; }

    /// <summary>The time spent distributing output rows, counted for each request in the batch.</summary>
    [Id(9)]
    public DurationStatistics ComputeOutput { get; init; }

    /// <summary>Cache hits.</summary>
    [Id(10)]
    public DurationStatistics CacheHit { get; init; }

    /// <summary>Cache misses, including the subsequent insertion into the cache.</summary>
    [Id(11)]
    public DurationStatistics CacheMiss { get; init; }

    /// <summary>The statistics by batch size, smallest first.</summary>
    [Id(12)]
    public IReadOnlyList<BatchStatistics> Batches { get; init; } = [];

    /// <summary>The memory currently charged to the budgets of the silos that have the version loaded, in bytes.</summary>
    [Id(13)]
    public long MemoryBytes { get; init; }

    /// <summary>The statistics for the last five minutes.</summary>
    [Id(14)]
    public RecentCalls Recent { get; init; }
}
