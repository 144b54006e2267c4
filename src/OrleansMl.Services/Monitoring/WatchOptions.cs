using OrleansMl.Contracts.Documents;
using OrleansMl.Services.Serving;

namespace OrleansMl.Services.Monitoring;

/// <summary>
/// How silos collect statistics on predictions to monitor models for drift and quality. Statistics are grouped into time windows.
/// </summary>
public sealed class WatchOptions
{
    /// <summary>The configuration section name.</summary>
    public const string Section = "OrleansMl:Watch";

    /// <summary>
    /// Maximum number of prediction calls that are waiting to be analyzed for monitoring. When the queue is full, new calls still get their
    /// predictions, but monitoring skips them and counts them as dropped. Default 20,000.
    /// </summary>
    [Range(1, 10_000_000)]
    public int QueuedCalls { get; set; } = 20_000;

    /// <summary>Maximum total bytes of the tensors that are waiting to be analyzed for monitoring. Default 64 MiB.</summary>
    [Range(1 << 16, 1L << 40)]
    public long QueuedBytes { get; set; } = 64L << 20;

    /// <summary>
    /// How often monitoring analyzes the latest prediction calls. Calls are analyzed in batches, so that a prediction does not have to wake
    /// a background thread. Default 100 ms.
    /// </summary>
    [Range(0.01, 3_600)]
    public TimeSpan DrainPeriod { get; set; } = TimeSpan.FromMilliseconds(100);

    /// <summary>How often a silo reports its statistics, which are then combined per model across the cluster. Default 5 s.</summary>
    [Range(0.01, 3_600)]
    public TimeSpan ReportPeriod { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How often a silo saves recent predictions, so that they can be matched with ground truth later. This applies only to models with
    /// quality monitoring. Early ground truth makes it save them at once. Default 1 s.
    /// </summary>
    [Range(0.01, 3_600)]
    public TimeSpan PredictionPeriod { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How long a call may wait for the database: with continuous training for its own prediction, and otherwise once <c>QueuedCalls</c>
    /// predictions are unsaved. If the database fails or takes longer, calls stop waiting, and predictions beyond that number are dropped
    /// with a warning. Zero means that no call waits. Default 1 s.
    /// </summary>
    [Range(0, 60)]
    public TimeSpan MaxStorageWait { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How long monitoring waits for late statistics from silos after a time window ends. Default 15 s, three times the default
    /// <c>ReportPeriod</c>.
    /// </summary>
    [Range(0, 3_600)]
    public TimeSpan ClosingGrace { get; set; } = TimeSpan.FromSeconds(15);

    /// <summary>
    /// Maximum number of model versions that one silo monitors. Monitoring skips the calls to any further versions, and counts those calls
    /// as dropped. Each monitored version uses about 10 KB of memory, or more if the model has many inputs. Default 1,000.
    /// </summary>
    [Range(1, 1_000_000)]
    public int VersionLimit { get; set; } = 1_000;

    /// <summary>
    /// If a silo cannot report its monitoring statistics, it buffers up to this many time windows for each model version. When the buffer
    /// is full, the statistics of the oldest window are lost. Default 8.
    /// </summary>
    [Range(2, 1_000)]
    public int UnreportedWindows { get; set; } = 8;

    /// <summary>
    /// Monitoring statistics are kept for up to this many versions of each model. The version that has been idle the longest loses its
    /// statistics first. Default 8.
    /// </summary>
    [Range(1, 100)]
    public int VersionsPerModel { get; set; } = 8;

    /// <summary>Number of resolved (cleared) alerts that are kept per model. Default 200.</summary>
    [Range(0, 10_000)]
    public int ClearedAlerts { get; set; } = 200;
}
