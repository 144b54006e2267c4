using OrleansMl.Contracts.Serving.Limits;

namespace OrleansMl.Core.Limits;

/// <summary>This silo's share of a limit, with its buckets. Replaced whole when the share or the policy changes.</summary>
internal sealed class LimitShare
{
    private long _number;
    private long _until;

    public required LimitPolicy Policy { get; init; }

    public required double Part { get; init; }

    /// <summary>The lease's number.</summary>
    public long Number => Volatile.Read(ref _number);

    /// <summary>The clock timestamp at which the share expires.</summary>
    public long Until => Volatile.Read(ref _until);

    public TokenBucket? Requests { get; private init; }

    public TokenBucket? Rows { get; private init; }

    public TokenBucket? Bytes { get; private init; }

    /// <summary>The concurrency limit, or 0 for unlimited.</summary>
    public int Concurrent { get; private init; }

    /// <summary>Creates a share, carrying over the previous share's tokens.</summary>
    /// <param name="before">The previous share, or null if none is held.</param>
    /// <param name="lease">The lease's number, fraction and expiry.</param>
    /// <param name="idleSeconds">How long the buckets have been refilling, if there is no previous share.</param>
    /// <param name="now">The clock's timestamp.</param>
    /// <param name="frequency">Clock ticks per second.</param>
    public static LimitShare Make(
        LimitPolicy policy,
        LimitShare? before,
        (long Number, double Part, long Until) lease,
        double idleSeconds,
        long now,
        long frequency
    )
    {
        return new LimitShare
        {
            _number = lease.Number,
            _until = lease.Until,
            Policy = policy,
            Part = lease.Part,
            Requests = Bucket(policy.RequestsPerSecond, policy.RequestBurst, s => s.Requests),
            Rows = Bucket(policy.RowsPerSecond, policy.RowBurst, s => s.Rows),
            Bytes = Bucket(policy.BytesPerSecond, policy.ByteBurst, s => s.Bytes),
            Concurrent = policy.ConcurrentRequests is { } whole
                ? Math.Max(1, (int)(whole * lease.Part))
                : 0,
        };

        TokenBucket? Bucket(double? rate, double? burst, Func<LimitShare, TokenBucket?> of)
        {
            var left = before is null ? null : of(before)?.Close(now);
            if (rate is not { } perSecond || lease.Part <= 0)
                return null;
            var mine = perSecond * lease.Part;
            // A capacity below one would never admit anything.
            var room = Math.Max(1, BurstOf(perSecond, burst) * lease.Part);
            var level = left
                ?? (
                    before is null ? mine * idleSeconds
                    : before.Part <= 0 ? 0
                    // A new limit starts with a full burst.
                    : room
                );
            return new TokenBucket(mine, room, level, now, frequency);
        }
    }

    /// <summary>Closes the buckets, and returns the seconds in which the whole rates would refill what each of them has left.</summary>
    public double Close(long now) =>
        ((TokenBucket?[])[Requests, Rows, Bytes])
            .OfType<TokenBucket>()
            .Select(bucket =>
                bucket.Close(now) is var left && left >= bucket.Burst && Part >= 1
                    ? double.MaxValue
                    : left * Part / bucket.Rate
            )
            .DefaultIfEmpty()
            .Min();

    /// <summary>Applies a renewed lease for the same fraction.</summary>
    public void Extend(long number, long until)
    {
        Volatile.Write(ref _number, number);
        Volatile.Write(ref _until, until);
    }

    /// <summary>A limit's burst in the whole cluster.</summary>
    public static double BurstOf(double rate, double? burst) => burst ?? Math.Max(1, rate);
}
