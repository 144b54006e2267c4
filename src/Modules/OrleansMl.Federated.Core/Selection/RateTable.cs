using OrleansMl.Contracts.Serving.Traffic;

namespace OrleansMl.Federated.Core.Selection;

/// <summary>
/// Token buckets (the generic cell rate algorithm) for any number of callers in fixed memory. On a slot collision, the second caller is not
/// counted while the first uses the slot. No caller is therefore rejected because of another, but one may occasionally exceed the rate.
/// Thread-safe and allocation-free.
/// </summary>
internal sealed class RateTable
{
    private const double BurstSeconds = 10;

    // Slot layout: a 20-bit caller tag and 44 bits for when the bucket will be full, in 10 µs units (five years).
    private const int TimeBits = 44;
    private const long TimeMask = (1L << TimeBits) - 1;
    private const double UnitsPerSecond = 100_000;
    private readonly long[] _slots;
    private readonly long _price;
    private readonly long _burst;
    private readonly TimeProvider _time;
    private readonly long _start;

    /// <param name="perSecond">The rate, above 0. The burst is ten seconds' worth.</param>
    /// <param name="slots">A power of two: 8 bytes each.</param>
    public RateTable(double perSecond, int slots, TimeProvider time)
    {
        _slots = new long[slots];
        _price = Math.Max(1, (long)(UnitsPerSecond / perSecond));
        _burst = Math.Max(_price, (long)(UnitsPerSecond * BurstSeconds));
        _time = time;
        _start = time.GetTimestamp();
    }

    /// <summary>Counts a request.</summary>
    /// <returns>Zero if allowed; otherwise the time until a retry may succeed.</returns>
    public TimeSpan Take(ulong caller)
    {
        var hash = KeyHash.Mix(caller);
        ref var slot = ref _slots[hash & (ulong)(_slots.Length - 1)];
        var tag = (long)(hash >> TimeBits) << TimeBits;
        // Above 0, so that an empty slot is a full bucket.
        var now = 1 + (long)(_time.GetElapsedTime(_start).TotalSeconds * UnitsPerSecond);
        while (true)
        {
            var seen = Volatile.Read(ref slot);
            var fullAt = seen & TimeMask;
            if (fullAt <= now)
                fullAt = now;
            else if ((seen & ~TimeMask) != tag)
                return TimeSpan.Zero;
            fullAt += _price;
            if (fullAt - now > _burst)
                return TimeSpan.FromSeconds((fullAt - now - _burst) / UnitsPerSecond);
            if (Interlocked.CompareExchange(ref slot, tag | fullAt, seen) == seen)
                return TimeSpan.Zero;
        }
    }
}
