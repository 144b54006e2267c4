using OrleansMl.Contracts.Documents;
using OrleansMl.Grains.Training;

namespace OrleansMl.Grains.Work;

/// <summary>
/// How the cluster queues training runs and other tasks, and assigns them to compute slots. An assignment is a lease, which the slot's silo
/// must keep renewing.
/// </summary>
public sealed class TrainingPoolOptions
{
    /// <summary>The configuration's section.</summary>
    public const string Section = "OrleansMl:TrainingPool";

    /// <summary>
    /// Maximum queued runs per project; further ones are rejected. Default 1,000.
    /// </summary>
    [Range(1, 10_000)]
    public int QueueLimit { get; set; } = 1_000;

    /// <summary>
    /// Time after which a task loses its slot unless the slot's silo renews the lease. A shorter time resumes work sooner after a silo
    /// failure, but can make a slow silo lose its work. Keep the value at several times <c>Workers:SlotReportSeconds</c>. Default 10 s.
    /// </summary>
    [Range(1, 3_600)]
    public TimeSpan LeaseExpiry { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Time after a task is assigned during which its slot may still be reported as idle without losing the lease. Such a report may have
    /// been sent just before the task started. Default 8 s.
    /// </summary>
    [Range(0.1, 3_600)]
    public TimeSpan IdleGrace { get; set; } = TimeSpan.FromSeconds(8);

    /// <summary>Interval between checks for expired leases. Default 1 s.</summary>
    [Range(0.1, 3_600)]
    public TimeSpan CheckPeriod { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Interval between scans of the database for runs that are missing from the queue. This limits the delay of a run whose silo failed
    /// after saving the run but before queuing it. Default 20 s.
    /// </summary>
    [Range(0.1, 3_600)]
    public TimeSpan ReconcilePeriod { get; set; } = TimeSpan.FromSeconds(20);

    /// <summary>Time for which both the slot and the run wait after an attempt failed to start. Default 3 s.</summary>
    [Range(0.1, 3_600)]
    public TimeSpan StartRetryDelay { get; set; } = TimeSpan.FromSeconds(3);
}
