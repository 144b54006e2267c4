using System.Diagnostics;

namespace OrleansMl.Sockets;

/// <summary>
/// Adaptive spinning for an event loop. Spins for 50 µs before sleeping while that pays off, as with back-to-back requests. Each miss backs
/// off, down to one spin in 64 waits, so a loop with sparse events sleeps.
/// </summary>
internal struct LoopSpinTime
{
    internal const int MaxSkips = 63;
    internal static readonly long Longest = Stopwatch.Frequency / 20_000;

    private long _until;
    private int _skips;
    private int _left;

    /// <summary>Returns whether to spin before this sleep.</summary>
    /// <param name="now">A timestamp of <see cref="Stopwatch"/>.</param>
    public bool Begin(long now)
    {
        if (_left > 0)
        {
            _left--;
            return false;
        }
        _until = now + Longest;
        return true;
    }

    /// <summary>Returns whether to keep spinning.</summary>
    public bool ShouldSpin(long now)
    {
        if (now < _until)
            return true;
        _skips = Math.Min(2 * _skips + 1, MaxSkips);
        _left = _skips;
        return false;
    }

    /// <summary>Records that spinning caught an event.</summary>
    public void RecordHit() => _skips = 0;
}
