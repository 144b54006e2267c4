using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;

namespace OrleansMl.Services.Events;

/// <summary>
/// How this silo consumes events from topics: timeouts, retries and concurrency. The settings apply to subscriptions, flow triggers and
/// outgoing bridges.
/// </summary>
public sealed class EventConsumerOptions : ICheckedOptions
{
    /// <summary>The configuration section name.</summary>
    public const string Section = "OrleansMl:Events";

    /// <summary>
    /// How often a silo renews its leases on topic partitions. Partitions are rebalanced among the silos at the same interval. Default 2 s.
    /// </summary>
    [Range(0.1, 3_600)]
    public TimeSpan RenewPeriod { get; set; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// How long a silo's lease on a topic partition lasts without renewal. If the silo is killed, no other silo can process the partition's
    /// events until the lease expires. Default 10 s.
    /// </summary>
    [Range(0, 3_600)]
    public TimeSpan LeaseExpiry { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>Maximum batches processed concurrently on this silo. Default 16.</summary>
    [Range(1, 1_024)]
    public int MaxConcurrentBatches { get; set; } = 16;

    /// <summary>Timeout for processing a batch of events. A timeout counts as a failed attempt. Default 1 min.</summary>
    [Range(0.1, 3_600)]
    public TimeSpan BatchTimeout { get; set; } = TimeSpan.FromMinutes(1);

    /// <summary>
    /// Delay before a failed batch is retried. The delay doubles with each failure, up to <c>MaxRetryDelay</c>. Default 500 ms.
    /// </summary>
    [Range(0.001, 3_600)]
    public TimeSpan RetryDelay { get; set; } = TimeSpan.FromMilliseconds(500);

    /// <summary>Maximum delay before a failed batch is retried. Default 30 s.</summary>
    [Range(0, 3_600)]
    public TimeSpan MaxRetryDelay { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Interval at which a silo polls for new events, in case it missed the notification that announced them. Default 5 s.
    /// </summary>
    [Range(0.1, 3_600)]
    public TimeSpan PollPeriod { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How long a learner's changed keys may wait for a checkpoint. Nothing is lost meanwhile, because their events are replayed after a
    /// crash. Default 1 min.
    /// </summary>
    [Range(0.1, 3_600)]
    public TimeSpan CheckpointPeriod { get; set; } = TimeSpan.FromMinutes(1);

    /// <summary>The memory for the keys of all learners on this silo. Other keys are read from the database when needed. Default 128 MiB.</summary>
    [Range(1 << 16, 1L << 40)]
    public long KeyMemoryBytes { get; set; } = 128 << 20;

    /// <summary>How long an unused key of a learner stays in memory. Default 15 min.</summary>
    [Range(1, 604_800)]
    public TimeSpan KeyIdleTime { get; set; } = TimeSpan.FromMinutes(15);

    IEnumerable<string> ICheckedOptions.Problems()
    {
        if (LeaseExpiry < 2 * RenewPeriod)
            yield return $"{nameof(LeaseExpiry)}: expected at least twice {nameof(RenewPeriod)} ({RenewPeriod}), got {LeaseExpiry}.";
        if (MaxRetryDelay < RetryDelay)
            yield return $"{nameof(MaxRetryDelay)}: expected at least {nameof(RetryDelay)} ({RetryDelay}), got {MaxRetryDelay}.";
    }
}
