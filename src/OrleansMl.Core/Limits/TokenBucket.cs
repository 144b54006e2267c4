namespace OrleansMl.Core.Limits;

/// <summary>
/// A lock-free token bucket stored as one number: the time at which it will be full again (the generic cell rate algorithm). It grants at most
/// rate × t + burst tokens in any interval t. A cost above the burst requires a full bucket and must be repaid before any further grant.
/// Thread-safe and allocation-free.
/// </summary>
public sealed class TokenBucket
{
    // Set once, when a successor takes over the remaining tokens.
    private const long Closed = long.MaxValue;

    private readonly double _ticksPerToken;
    private long _fullAt;

    /// <param name="rate">Tokens per second, above 0.</param>
    /// <param name="burst">The capacity, above 0.</param>
    /// <param name="level">The initial token count; negative for a debt.</param>
    /// <param name="now">The clock's timestamp.</param>
    /// <param name="frequency">Clock ticks per second.</param>
    public TokenBucket(double rate, double burst, double level, long now, long frequency)
    {
        Rate = rate;
        Burst = burst;
        _ticksPerToken = frequency / rate;
        // A full bucket must also appear full to callers that read the clock just before its creation.
        _fullAt = level >= burst ? long.MinValue / 2 : now + Ticks(burst - level);
    }

    /// <summary>Tokens per second.</summary>
    public double Rate { get; }

    /// <summary>The bucket's capacity.</summary>
    public double Burst { get; }

    /// <summary>Takes tokens.</summary>
    /// <param name="cost">The number of tokens, above 0.</param>
    /// <param name="now">The clock's timestamp.</param>
    /// <returns>0 on success; if positive, the ticks until tokens may be available; if negative, the bucket was replaced and the caller should use its successor.</returns>
    public long Take(double cost, long now)
    {
        var price = Ticks(cost);
        // The largest deficit that still allows this cost.
        var room = (long)(Math.Max(0, Burst - cost) * _ticksPerToken);
        while (true)
        {
            var fullAt = Volatile.Read(ref _fullAt);
            if (fullAt == Closed)
                return -1;
            var from = Math.Max(fullAt, now);
            var wait = from - now - room;
            if (wait > 0)
                return wait;
            if (Interlocked.CompareExchange(ref _fullAt, from + price, fullAt) == fullAt)
                return 0;
        }
    }

    /// <summary>Charges for usage that has already occurred, going into debt if necessary.</summary>
    /// <returns>False if the bucket was replaced.</returns>
    public bool Charge(double cost, long now)
    {
        var price = Ticks(cost);
        while (true)
        {
            var fullAt = Volatile.Read(ref _fullAt);
            if (fullAt == Closed)
                return false;
            if (
                Interlocked.CompareExchange(ref _fullAt, Math.Max(fullAt, now) + price, fullAt)
                == fullAt
            )
                return true;
        }
    }

    /// <summary>Refunds tokens that <see cref="Take"/> has just granted.</summary>
    public void Return(double cost)
    {
        var price = Ticks(cost);
        while (true)
        {
            var fullAt = Volatile.Read(ref _fullAt);
            // A successor does not get the refund, which errs towards fewer tokens.
            if (
                fullAt == Closed
                || Interlocked.CompareExchange(ref _fullAt, fullAt - price, fullAt) == fullAt
            )
                return;
        }
    }

    /// <summary>Returns the current token count; negative for a debt.</summary>
    public double LevelAt(long now)
    {
        var fullAt = Volatile.Read(ref _fullAt);
        return fullAt == Closed ? 0 : Level(fullAt, now);
    }

    /// <summary>Closes the bucket to further use and returns its remaining tokens.</summary>
    public double Close(long now)
    {
        var fullAt = Interlocked.Exchange(ref _fullAt, Closed);
        return fullAt == Closed ? 0 : Level(fullAt, now);
    }

    private double Level(long fullAt, long now) =>
        Burst - (Math.Max(0, fullAt - now) / _ticksPerToken);

    // Round up so that rounding never grants extra tokens.
    private long Ticks(double tokens) =>
        (long)Math.Min(long.MaxValue / 8, Math.Ceiling(tokens * _ticksPerToken));
}
