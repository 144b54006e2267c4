using OrleansMl.Contracts.Documents;

namespace OrleansMl.Grains.Training;

/// <summary>Limits and intervals of a training run's grain.</summary>
public sealed class TrainingRunOptions
{
    /// <summary>The configuration's section.</summary>
    public const string Section = "OrleansMl:TrainingRuns";

    /// <summary>
    /// Interval between writes of routine progress. Watchers receive it immediately; unwritten progress is lost if the silo fails.
    /// Default 5 s.
    /// </summary>
    [Range(0, 3_600)]
    public TimeSpan ProgressWritePeriod { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>Maximum attempts that a run may lose to silo shutdowns or failures; these count against no other limit. Default 1,000.</summary>
    [Range(1, 1_000_000)]
    public int MaxLostAttempts { get; set; } = 1_000;

    /// <summary>Newest attempts whose record is kept. Default 50.</summary>
    [Range(1, 1_000)]
    public int AttemptsKept { get; set; } = 50;

    /// <summary>Maximum characters of a run's configuration, which is part of its state and snapshots. Default 256 Ki.</summary>
    [Range(1 << 10, 1 << 20)]
    public int MaxConfigLength { get; set; } = 256 << 10;

    /// <summary>Maximum concurrent watchers per run. Default 256.</summary>
    [Range(1, 100_000)]
    public int WatcherLimit { get; set; } = 256;

    /// <summary>Events buffered for a slow watcher; older events are dropped, never the newest. Default 16.</summary>
    [Range(1, 1_000)]
    public int WatchBuffer { get; set; } = 16;

    /// <summary>Delay before a failed model registration is retried. Default 5 s.</summary>
    [Range(0.1, 3_600)]
    public TimeSpan RegisterRetryDelay { get; set; } = TimeSpan.FromSeconds(5);
}
