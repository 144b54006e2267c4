using OrleansMl.Contracts.Documents;

namespace OrleansMl.Grains.Training;

/// <summary>
/// How often the progress of a training run is saved. This section also limits each run's attempts, its configuration size and its watchers
/// (clients that follow its progress).
/// </summary>
public sealed class TrainingRunOptions
{
    /// <summary>The configuration section name.</summary>
    public const string Section = "OrleansMl:TrainingRuns";

    /// <summary>
    /// Interval at which a run's routine progress is saved. Clients that watch the run receive progress immediately, but unsaved progress
    /// is lost if the silo fails. Default 5 s.
    /// </summary>
    [Range(0, 3_600)]
    public TimeSpan ProgressWritePeriod { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Maximum number of times that a run may be interrupted by a silo shutdown or failure. These interruptions do not count towards the
    /// run's <c>max_attempts</c>. Default 1,000.
    /// </summary>
    [Range(1, 1_000_000)]
    public int MaxLostAttempts { get; set; } = 1_000;

    /// <summary>Number of attempts kept in a run's history; older attempts are dropped. Default 50.</summary>
    [Range(1, 1_000)]
    public int AttemptsKept { get; set; } = 50;

    /// <summary>
    /// Maximum characters of a run's configuration, which is stored with the run and returned with its status. Default 262,144.
    /// </summary>
    [Range(1 << 10, 1 << 20)]
    public int MaxConfigLength { get; set; } = 256 << 10;

    /// <summary>Maximum number of clients that may watch one run's progress at the same time. Default 256.</summary>
    [Range(1, 100_000)]
    public int WatcherLimit { get; set; } = 256;
}
