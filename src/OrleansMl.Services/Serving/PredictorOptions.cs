using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;

namespace OrleansMl.Services.Serving;

/// <summary>
/// How many model versions this silo keeps loaded for predictions, how much memory and how many threads they may use, and how failed loads
/// are retried.
/// </summary>
public sealed class PredictorOptions : ICheckedOptions
{
    /// <summary>The configuration section name.</summary>
    public const string Section = "OrleansMl:Predictor";

    /// <summary>
    /// Maximum loaded model versions; the least recently used is evicted first. A loaded version uses memory, but no thread. Default
    /// 4,096.
    /// </summary>
    [Range(1, 100_000)]
    public int SessionLimit { get; set; } = 4_096;

    /// <summary>
    /// Memory budget in bytes for all model versions on the CPU. A version's memory use is estimated as its file size times
    /// <c>MemoryFactor</c>, plus <c>SessionOverheadBytes</c>. Shared weights count once. If a new version does not fit, the least
    /// recently used versions are evicted. A version that is larger than the whole budget is rejected. Default 4 GiB.
    /// </summary>
    [Range(1 << 20, 1L << 50)]
    public long MaxSessionBytes { get; set; } = 4L << 30;

    /// <summary>
    /// Estimated memory use of a loaded model, as a multiple of its ONNX file size. Default 2, because a loaded model keeps a second copy
    /// of its weights, optimized for the CPU.
    /// </summary>
    [Range(1, 100)]
    public double MemoryFactor { get; set; } = 2;

    /// <summary>Fixed memory overhead per version, in bytes. Default 256 KiB.</summary>
    [Range(0, 1L << 30)]
    public long SessionOverheadBytes { get; set; } = 256 << 10;

    /// <summary>
    /// GPU memory allowed for a version's activations, in addition to its file size times <c>MemoryFactor</c>. On CUDA, it doubles whenever
    /// the version needs more. Default 64 MiB.
    /// </summary>
    [Range(1 << 20, 1L << 40)]
    public long DeviceWorkspaceBytes { get; set; } = 64 << 20;

    /// <summary>How long a GPU that failed stays unused before its model versions return to it. Default 5 min.</summary>
    [Range(1, 86_400)]
    public TimeSpan DeviceRetryDelay { get; set; } = TimeSpan.FromMinutes(5);

    /// <summary>
    /// Size of the thread pool for slow models. Fast models run directly on the calling thread. All loaded model versions share the pool.
    /// Default: the number of cores.
    /// </summary>
    [Range(1, 1_024)]
    public int Threads { get; set; } = Environment.ProcessorCount;

    /// <summary>
    /// Number of pending prediction calls at which a silo counts as busy. When all silos that serve a model version are busy, an additional
    /// silo loads the version. Silos estimate each other's pending calls. For example, suppose that silo B last reported 20 queued calls,
    /// and silo A is waiting for 5 responses from B. Silo A then assumes that B has 25 pending calls. Default 32.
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
    /// itself continues in the background, and does not delay the loading of other versions. Default 10 min.
    /// </summary>
    [Range(1, 86_400)]
    public TimeSpan FetchTimeout { get; set; } = TimeSpan.FromMinutes(10);

    /// <summary>
    /// How long a new silo may take to load the model versions that the other silos are serving. It then reports ready, and loads the rest on
    /// their first request. Default 30 s.
    /// </summary>
    [Range(0, 3_600)]
    public TimeSpan WarmUpTimeout { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// How long to wait before trying again when a model version fails to load. The delay doubles with each failure, up to
    /// <c>MaxRetryDelay</c>. Default 1 s.
    /// </summary>
    [Range(0.1, 3_600)]
    public TimeSpan RetryDelay { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>Maximum delay between attempts to load a model version. Default 1 min.</summary>
    [Range(0, 3_600)]
    public TimeSpan MaxRetryDelay { get; set; } = TimeSpan.FromMinutes(1);

    /// <summary>
    /// How long a silo leaves a model version to other silos after its process ended during two loads of it in a row. Each further
    /// interrupted load doubles the time, up to eight times. Default 5 min.
    /// </summary>
    [Range(1, 86_400)]
    public TimeSpan QuarantineDuration { get; set; } = TimeSpan.FromMinutes(5);

    IEnumerable<string> ICheckedOptions.Problems()
    {
        if (MaxRetryDelay < RetryDelay)
            yield return $"{nameof(MaxRetryDelay)}: expected at least {nameof(RetryDelay)} ({RetryDelay}), got {MaxRetryDelay}.";
    }
}
