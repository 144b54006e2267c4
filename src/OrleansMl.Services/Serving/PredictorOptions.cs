using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;

namespace OrleansMl.Services.Serving;

/// <summary>
/// How many model versions this silo keeps loaded for predictions, how much memory and how many threads they may use, and how failed loads
/// are retried.
/// </summary>
public sealed class PredictorOptions : ICheckedOptions
{
    /// <summary>The configuration's section.</summary>
    public const string Section = "OrleansMl:Predictor";

    /// <summary>
    /// Maximum loaded model versions; the least recently used is evicted first. A loaded version uses memory, but no thread. Default
    /// 4,096.
    /// </summary>
    [Range(1, 100_000)]
    public int SessionLimit { get; set; } = 4_096;

    /// <summary>
    /// Memory budget in bytes for all loaded model versions. Each version counts as its file size times <c>MemoryFactor</c>, plus
    /// <c>SessionOverheadBytes</c>. If a new version does not fit, the least recently used is evicted first; a version larger than the
    /// budget is rejected. Default 4 GiB.
    /// </summary>
    [Range(1 << 20, 1L << 50)]
    public long MaxSessionBytes { get; set; } = 4L << 30;

    /// <summary>
    /// Estimated bytes of memory per byte of a version's ONNX file, allowing for a second, CPU-optimized copy of the weights. Default 2.
    /// </summary>
    [Range(1, 100)]
    public double MemoryFactor { get; set; } = 2;

    /// <summary>Fixed memory overhead per version, in bytes. Default 256 KiB.</summary>
    [Range(0, 1L << 30)]
    public long SessionOverheadBytes { get; set; } = 256 << 10;

    /// <summary>Threads, shared by all versions, for models too slow to run on the caller's thread. Default: the number of cores.</summary>
    [Range(1, 1_024)]
    public int Threads { get; set; } = Environment.ProcessorCount;

    /// <summary>
    /// Number of in-flight calls from one silo to another at which the receiving silo counts as busy. When all silos that serve a model
    /// version are busy, an additional silo loads the version. Default 32.
    /// </summary>
    [Range(1, 1_000_000)]
    public int CallsPerReplica { get; set; } = 32;

    /// <summary>
    /// Maximum number of model versions that load at the same time. While it loads, a version needs one thread and twice its normal memory.
    /// Default 2.
    /// </summary>
    [Range(1, 64)]
    public int ConcurrentLoads { get; set; } = 2;

    /// <summary>
    /// Timeout for downloading a model version's file from the artifact store. After the timeout, waiting requests fail. The download
    /// continues and blocks no other version. Default 10 min.
    /// </summary>
    [Range(1, 86_400)]
    public TimeSpan FetchTimeout { get; set; } = TimeSpan.FromMinutes(10);

    /// <summary>
    /// Delay before a failed load is retried. The delay doubles with each failure, up to <c>MaxRetryDelay</c>. Default 1 s.
    /// </summary>
    [Range(0.1, 3_600)]
    public TimeSpan RetryDelay { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>Maximum delay before a failed load is retried. Default 1 min.</summary>
    [Range(0, 3_600)]
    public TimeSpan MaxRetryDelay { get; set; } = TimeSpan.FromMinutes(1);

    IEnumerable<string> ICheckedOptions.Problems()
    {
        if (MaxRetryDelay < RetryDelay)
            yield return $"{nameof(MaxRetryDelay)}: expected at least {nameof(RetryDelay)} ({RetryDelay}), got {MaxRetryDelay}.";
    }
}
