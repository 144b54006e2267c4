using OrleansMl.Contracts.Documents;
using OrleansMl.Grains.Training;

namespace OrleansMl.Grains.Work;

/// <summary>Limits and intervals of the pool of compute slots.</summary>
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
    /// Time after which a lease expires unless a report renews it. A shorter time resumes work sooner after a silo failure, but a slow
    /// silo loses its work; keep it at several times the report interval. Default 10 s.
    /// </summary>
    [Range(1, 3_600)]
    public TimeSpan LeaseExpiry { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Time after a lease is granted during which a slot may still report itself idle, because the report raced with the start. Default 8
    /// s.
    /// </summary>
    [Range(0.1, 3_600)]
    public TimeSpan IdleGrace { get; set; } = TimeSpan.FromSeconds(8);

    /// <summary>Interval between lease checks. Default 1 s.</summary>
    [Range(0.1, 3_600)]
    public TimeSpan CheckPeriod { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Interval between scans of the catalogue for runs unknown to the pool. Bounds the delay of a run whose silo failed between two
    /// writes. Default 20 s.
    /// </summary>
    [Range(0.1, 3_600)]
    public TimeSpan ReconcilePeriod { get; set; } = TimeSpan.FromSeconds(20);

    /// <summary>Back-off for a slot and a run after an attempt failed to start. Default 3 s.</summary>
    [Range(0.1, 3_600)]
    public TimeSpan StartRetryDelay { get; set; } = TimeSpan.FromSeconds(3);
}
