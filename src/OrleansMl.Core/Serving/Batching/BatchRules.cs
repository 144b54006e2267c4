using OrleansMl.Contracts.Serving;

namespace OrleansMl.Core.Serving.Batching;

/// <summary>A version's effective batching policy on a silo: validated, converted to clock ticks, and limited to what the version and silo support.</summary>
/// <param name="MaxRows">The maximum rows per batch. 1 disables batching.</param>
/// <param name="DelayTicks">How long a batch's first call waits for others; 0 for no wait.</param>
/// <param name="QueueLimit">The maximum number of queued calls.</param>
/// <param name="Levels">The number of priority levels.</param>
/// <param name="DefaultLevel">The priority of calls that specify none.</param>
/// <param name="TimeoutTicks">The timeout of calls that specify none; 0 for no limit.</param>
/// <param name="Instances">The number of concurrent runs.</param>
public sealed record BatchRules(
    int MaxRows,
    long DelayTicks,
    int QueueLimit,
    int Levels,
    int DefaultLevel,
    long TimeoutTicks,
    int Instances
)
{
    /// <summary>Derives a version's rules from its model's policy.</summary>
    /// <param name="batches">Whether batching leaves the version's predictions unchanged, as verified by the safety check or declared by the owner.</param>
    /// <param name="threads">The silo's inference threads.</param>
    /// <param name="frequency">Clock ticks per second.</param>
    public static BatchRules Of(BatchingPolicy policy, bool batches, int threads, long frequency)
    {
        ArgumentNullException.ThrowIfNull(policy);
        var together = policy.Enabled && batches && policy.MaxBatchSize > 1;
        return new BatchRules(
            together ? policy.MaxBatchSize : 1,
            together ? Ticks(policy.MaxQueueDelayMicroseconds, frequency) : 0,
            policy.QueueLimit,
            policy.PriorityLevels,
            policy.DefaultPriority,
            Ticks(policy.DefaultTimeoutMicroseconds, frequency),
            policy.Instances == 0 ? threads : policy.Instances
        );
    }

    /// <summary>Resolves a requested priority. 0 selects the default, and levels beyond the lowest are clamped.</summary>
    public int LevelOf(int requested) =>
        requested <= 0 ? DefaultLevel : Math.Min(requested, Levels);

    /// <summary>Returns the deadline by which a call must start.</summary>
    /// <param name="now">The arrival timestamp.</param>
    /// <param name="timeoutMicroseconds">The requested timeout, or 0 for the default.</param>
    /// <param name="frequency">Clock ticks per second.</param>
    public long DeadlineOf(long now, long timeoutMicroseconds, long frequency)
    {
        var ticks = timeoutMicroseconds > 0 ? Ticks(timeoutMicroseconds, frequency) : TimeoutTicks;
        return ticks <= 0 || ticks > long.MaxValue - now ? long.MaxValue : now + ticks;
    }

    private static long Ticks(long microseconds, long frequency) =>
        (long)Math.Min(microseconds * (frequency / 1e6), long.MaxValue / 4);
}
