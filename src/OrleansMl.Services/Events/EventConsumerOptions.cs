using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;

namespace OrleansMl.Services.Events;

/// <summary>How this silo consumes events.</summary>
public sealed class EventConsumerOptions : ICheckedOptions
{
    /// <summary>The configuration's section.</summary>
    public const string Section = "OrleansMl:Events";

    /// <summary>Interval at which leases are renewed and partitions are rebalanced. Default 2 s.</summary>
    [Range(0.1, 3_600)]
    public TimeSpan RenewPeriod { get; set; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// Time after its last renewal at which a silo loses its partitions. A killed silo's events are delayed this long. Default 10 s.
    /// </summary>
    [Range(0, 3_600)]
    public TimeSpan LeaseExpiry { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>Maximum batches processed concurrently on this silo. Default 16.</summary>
    [Range(1, 1_024)]
    public int MaxConcurrentBatches { get; set; } = 16;

    /// <summary>Timeout for a batch; exceeding it counts as a failed attempt. Default 1 min.</summary>
    [Range(0.1, 3_600)]
    public TimeSpan BatchTimeout { get; set; } = TimeSpan.FromMinutes(1);

    /// <summary>Delay after a failed attempt; doubles up to <see cref="MaxRetryDelay"/>. Default 500 ms.</summary>
    [Range(0.001, 3_600)]
    public TimeSpan RetryDelay { get; set; } = TimeSpan.FromMilliseconds(500);

    /// <summary>Maximum delay after a failed attempt. Default 30 s.</summary>
    [Range(0, 3_600)]
    public TimeSpan MaxRetryDelay { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>Polling interval for events whose notification was missed. Default 5 s.</summary>
    [Range(0.1, 3_600)]
    public TimeSpan PollPeriod { get; set; } = TimeSpan.FromSeconds(5);

    IEnumerable<string> ICheckedOptions.Problems()
    {
        if (LeaseExpiry < 2 * RenewPeriod)
            yield return $"{nameof(LeaseExpiry)}: expected at least twice {nameof(RenewPeriod)} ({RenewPeriod}), got {LeaseExpiry}.";
        if (MaxRetryDelay < RetryDelay)
            yield return $"{nameof(MaxRetryDelay)}: expected at least {nameof(RetryDelay)} ({RetryDelay}), got {MaxRetryDelay}.";
    }
}
