using OrleansMl.Contracts.Documents;
using OrleansMl.Grains.Training;

namespace OrleansMl.Grains.Work;

/// <summary>
/// How the cluster queues training runs and other tasks, and assigns them to compute slots. Each running task has a lease on its slot. The
/// silo must keep renewing the lease, or the task loses the slot.
/// </summary>
public sealed class TrainingPoolOptions
{
    /// <summary>The configuration section name.</summary>
    public const string Section = "OrleansMl:TrainingPool";

    /// <summary>
    /// Maximum queued runs per project; further ones are rejected. Default 1,000.
    /// </summary>
    [Range(1, 10_000)]
    public int QueueLimit { get; set; } = 1_000;

    /// <summary>
    /// How long a task's lease on a compute slot lasts. If the silo does not renew the lease in time, the task loses the slot. A shorter
    /// time resumes work sooner after a silo failure, but can make a slow silo lose its work. Keep the value at several times
    /// <c>Workers:SlotReportSeconds</c>. Default 10 s.
    /// </summary>
    [Range(1, 3_600)]
    public TimeSpan LeaseExpiry { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Time allowed for a newly assigned task to start on its compute slot. During this time, the task keeps the slot even if the silo
    /// still reports it as idle. Default 8 s.
    /// </summary>
    [Range(0.1, 3_600)]
    public TimeSpan IdleGrace { get; set; } = TimeSpan.FromSeconds(8);

    /// <summary>
    /// Interval between scans of the database for runs that are missing from the queue. If a silo saves a run but fails before queuing it,
    /// the next scan queues the run. Default 20 s.
    /// </summary>
    [Range(0.1, 3_600)]
    public TimeSpan ReconcilePeriod { get; set; } = TimeSpan.FromSeconds(20);
}
