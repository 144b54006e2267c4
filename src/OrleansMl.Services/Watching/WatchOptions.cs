using OrleansMl.Contracts.Documents;
using OrleansMl.Services.Serving;

namespace OrleansMl.Services.Watching;

/// <summary>Limits of model monitoring on a silo.</summary>
public sealed class WatchOptions
{
    /// <summary>The configuration's section.</summary>
    public const string Section = "OrleansMl:Watch";

    /// <summary>Maximum copied calls queued for analysis; further ones are dropped and counted. Default 20,000.</summary>
    [Range(1, 10_000_000)]
    public int QueuedCalls { get; set; } = 20_000;

    /// <summary>Maximum tensor bytes of the queued calls. Default 64 MiB.</summary>
    [Range(1 << 16, 1L << 40)]
    public long QueuedBytes { get; set; } = 64L << 20;

    /// <summary>Interval at which queued calls are analyzed. Default 100 ms, which spares callers the cost of a wake-up.</summary>
    [Range(0.01, 3_600)]
    public TimeSpan DrainPeriod { get; set; } = TimeSpan.FromMilliseconds(100);

    /// <summary>How often a silo reports its counts to the models' grains. Default 5 s.</summary>
    [Range(0.01, 3_600)]
    public TimeSpan ReportPeriod { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Interval at which predictions under quality monitoring are stored to await their outcomes. Outcomes of newer predictions are held
    /// until then. Default 1 s.
    /// </summary>
    [Range(0.01, 3_600)]
    public TimeSpan PredictionPeriod { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>How long after its end a window waits for the silos' last reports. Default 15 s: three reports.</summary>
    [Range(0, 3_600)]
    public TimeSpan ClosingGrace { get; set; } = TimeSpan.FromSeconds(15);

    /// <summary>
    /// Maximum versions monitored per silo; calls to further versions are dropped and counted. Each takes about 10 KB, more with many
    /// inputs. Default 1,000.
    /// </summary>
    [Range(1, 1_000_000)]
    public int VersionLimit { get; set; } = 1_000;

    /// <summary>Windows that a silo buffers per version while the model's grain is unreachable; beyond that, the oldest is lost. Default 8.</summary>
    [Range(2, 1_000)]
    public int UnreportedWindows { get; set; } = 8;

    /// <summary>Versions per model whose statistics are kept; the least recently called are dropped. Default 8.</summary>
    [Range(1, 100)]
    public int VersionsPerModel { get; set; } = 8;

    /// <summary>Cleared alerts that a model's grain keeps. Default 200.</summary>
    [Range(0, 10_000)]
    public int ClearedAlerts { get; set; } = 200;
}
