using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;
using OrleansMl.Platform;

namespace OrleansMl.Hosting.Operations;

/// <summary>
/// Threads, memory limits and timeouts of the worker processes that train models. A silo runs one worker for each device in
/// <c>Silo:Slots</c>.
/// </summary>
internal sealed class WorkerOptions : ICheckedOptions
{
    /// <summary>The configuration section name.</summary>
    public const string Section = "Workers";

    /// <summary>
    /// The path of the worker program, which is a <c>.dll</c> or an executable. Default: <c>worker/OrleansMl.Worker.dll</c> in the silo's
    /// program folder. In a source checkout, the silo also looks in the worker's build output.
    /// </summary>
    public string? Path { get; set; }

    /// <summary>
    /// A folder with PyTorch or LibTorch 2.10, which workers load instead of their own CPU build: a conda or virtual environment, a
    /// <c>site-packages</c> folder, or an unpacked LibTorch archive. Linux only. Default: none.
    /// </summary>
    public string? LibTorch
    {
        get;
        set => field = string.IsNullOrEmpty(value) ? null : value;
    }

    /// <summary>
    /// Whether training steps may use TF32 on NVIDIA GPUs since Ampere, which rounds the factors of matrix products and convolutions to 10
    /// bits. Evaluation, scoring and serving keep full precision. Default false.
    /// </summary>
    public bool AllowTf32 { get; set; }

    /// <summary>
    /// Threads for tensor operations in a worker. Default 1. On a busy machine, using more threads can make a training step 100 times
    /// slower. Results are reproducible only with the same thread count.
    /// </summary>
    [Range(1, 1024)]
    public int Threads { get; set; } = 1;

    /// <summary>
    /// Maximum resident memory of a worker, in bytes. A worker that exceeds the limit is killed, so that a memory leak fails only one
    /// training attempt and cannot crash the machine. By default, the compute slots share three quarters of the machine's memory equally.
    /// In a container, the slots share half of the container's memory limit.
    /// </summary>
    public long? MemoryLimitBytes { get; set; }

    /// <summary>
    /// Disk space in bytes for the cached outputs of frozen encoders, in the data directory's <c>embeddings</c> folder. The least recently
    /// used embeddings are deleted first, and 0 disables the cache. Default 4 GiB, which holds about a million embeddings.
    /// </summary>
    [Range(0, 1L << 40)]
    public long EmbeddingCacheBytes { get; set; } = 4L << 30;

    /// <summary>
    /// Seconds allowed for a new worker to start and complete its handshake with the silo. Default 60, since the runtime loads slowly from
    /// a cold disk.
    /// </summary>
    public double StartTimeoutSeconds { get; set; } = 60;

    /// <summary>Seconds between a worker's heartbeats. Default 1.</summary>
    public double HeartbeatSeconds { get; set; } = 1;

    /// <summary>
    /// If a worker sends no heartbeat for this many seconds, the silo assumes that it has hung and kills it. A worker sends heartbeats from
    /// a dedicated thread, so busy training does not delay them. Default 15.
    /// </summary>
    public double HeartbeatTimeoutSeconds { get; set; } = 15;

    /// <summary>
    /// Seconds without training activity after which a worker is considered hung, even if it still sends heartbeats. A training step, a
    /// metric value or a checkpoint counts as activity. Default 900, because a worker reports no activity while it loads a dataset,
    /// evaluates the model or exports it.
    /// </summary>
    public double StallTimeoutSeconds { get; set; } = 900;

    /// <summary>Seconds between the silo's pings to a worker. Default 1.</summary>
    public double PingSeconds { get; set; } = 1;

    /// <summary>
    /// If a worker gets no ping for this many seconds, it assumes that its silo has stopped, and exits. Default 15. With a longer timeout,
    /// an orphaned worker wastes more CPU or GPU time.
    /// </summary>
    public double PingTimeoutSeconds { get; set; } = 15;

    /// <summary>Seconds for which a worker collects progress updates before sending them to the silo. Default 0.5.</summary>
    public double ProgressSeconds { get; set; } = 0.5;

    /// <summary>Seconds allowed for a worker to stop gracefully before it is killed. Default 10.</summary>
    public double StopTimeoutSeconds { get; set; } = 10;

    /// <summary>
    /// Seconds allowed for saving work when a silo shuts down gracefully. During this time, the workers write checkpoints and the silo
    /// delivers its last progress reports. When the timeout expires, the workers are killed, and their runs resume from the previous
    /// checkpoint. Default 60.
    /// </summary>
    public double HandOverTimeoutSeconds { get; set; } = 60;

    /// <summary>
    /// Seconds for which a silo keeps trying to deliver a run's progress report during an outage. This covers outages of the database, the
    /// artifact store or the silo that manages the run. Training continues during the retries. If the report is still undelivered when the
    /// timeout expires, the training attempt fails. Default 900.
    /// </summary>
    public double ReportRetryTimeoutSeconds { get; set; } = 900;

    /// <summary>
    /// Interval in seconds at which a silo reports the state of its compute slots to the cluster's scheduler.
    /// <c>OrleansMl:TrainingPool:LeaseExpiry</c> must be several times this interval. Default 2.
    /// </summary>
    public double SlotReportSeconds { get; set; } = 2;

    /// <summary>Seconds between checks of an unavailable GPU. The GPU's slot accepts tasks again once a check passes. Default 60.</summary>
    public double DeviceProbeSeconds { get; set; } = 60;

    /// <summary>
    /// Maximum number of metric points that a silo buffers per run while it cannot deliver progress reports. Default 100,000 (about 20 MB).
    /// When the buffer is full, the silo stops reading from the worker, which then waits.
    /// </summary>
    [Range(1_000, 10_000_000)]
    public int MaxPendingPoints { get; set; } = 100_000;

    /// <summary>
    /// When a training attempt fails, the silo saves this many of the worker's last output lines. Default 50, which is also the most
    /// lines that a run can store.
    /// </summary>
    [Range(0, 50)]
    public int LogTailLines { get; set; } = 50;

    /// <summary>Returns the installation that <see cref="LibTorch"/> names, or null if it names none.</summary>
    /// <exception cref="InvalidOperationException">Workers cannot use it.</exception>
    public LibTorchInstallation? FindLibTorch()
    {
        try
        {
            return LibTorch is null ? null : LibTorchInstallation.Find(LibTorch);
        }
        catch (InvalidOperationException e)
        {
            throw new InvalidOperationException($"{Section}:{nameof(LibTorch)}: {e.Message}", e);
        }
    }

    /// <inheritdoc/>
    public IEnumerable<string> Problems()
    {
        (string Key, double Value)[] seconds =
        [
            (nameof(StartTimeoutSeconds), StartTimeoutSeconds),
            (nameof(HeartbeatSeconds), HeartbeatSeconds),
            (nameof(HeartbeatTimeoutSeconds), HeartbeatTimeoutSeconds),
            (nameof(StallTimeoutSeconds), StallTimeoutSeconds),
            (nameof(PingSeconds), PingSeconds),
            (nameof(PingTimeoutSeconds), PingTimeoutSeconds),
            (nameof(ProgressSeconds), ProgressSeconds),
            (nameof(StopTimeoutSeconds), StopTimeoutSeconds),
            (nameof(HandOverTimeoutSeconds), HandOverTimeoutSeconds),
            (nameof(ReportRetryTimeoutSeconds), ReportRetryTimeoutSeconds),
            (nameof(SlotReportSeconds), SlotReportSeconds),
            (nameof(DeviceProbeSeconds), DeviceProbeSeconds),
        ];
        foreach (var (key, value) in seconds)
        {
            if (value is not (>= 0.05 and <= 86_400))
                yield return $"{key}: expected seconds from 0.05 to 86400, got {value}.";
        }
        if (HeartbeatTimeoutSeconds < 3 * HeartbeatSeconds)
            yield return $"{nameof(HeartbeatTimeoutSeconds)}: expected at least three times {nameof(HeartbeatSeconds)} ({HeartbeatSeconds}), got {HeartbeatTimeoutSeconds}.";
        if (PingTimeoutSeconds < 3 * PingSeconds)
            yield return $"{nameof(PingTimeoutSeconds)}: expected at least three times {nameof(PingSeconds)} ({PingSeconds}), got {PingTimeoutSeconds}.";
        if (MemoryLimitBytes is < 64L * 1024 * 1024)
            yield return $"{nameof(MemoryLimitBytes)}: expected at least 67108864 (64 MiB), got {MemoryLimitBytes}.";
    }
}
