namespace OrleansMl.Core.Serving.Batching;

/// <summary>
/// A fair scheduler that picks the participant with the least accumulated run time. A run is charged its estimated time at the start and
/// corrected at the end. Idle participants accrue no credit and rejoin level with the others. Not thread-safe.
/// </summary>
public sealed class FairShare<T>
    where T : class
{
    private readonly SortedSet<FairShareAccount<T>> _waiting = new(FairShareAccount<T>.Order);
    private long _floor;
    private long _turns;

    /// <summary>Enqueues a seat. Returns false if it is already waiting.</summary>
    public bool Add(FairShareAccount<T> seat)
    {
        ArgumentNullException.ThrowIfNull(seat);
        if (seat.IsWaiting)
            return false;
        seat.Served = Math.Max(seat.Served, _floor);
        seat.Turn = ++_turns;
        seat.IsWaiting = true;
        return _waiting.Add(seat);
    }

    /// <summary>Dequeues the least-served seat, or returns null if none is waiting.</summary>
    public FairShareAccount<T>? Next()
    {
        if (_waiting.Min is not { } seat)
            return null;
        _waiting.Remove(seat);
        seat.IsWaiting = false;
        _floor = Math.Max(_floor, seat.Served);
        return seat;
    }

    /// <summary>Charges run time to a seat. A negative value refunds it.</summary>
    public void Charge(FairShareAccount<T> seat, long ticks)
    {
        ArgumentNullException.ThrowIfNull(seat);
        // Reinsert the seat, since its sort key changes.
        if (seat.IsWaiting)
            _waiting.Remove(seat);
        seat.Served = Math.Max(0, seat.Served + ticks);
        if (seat.IsWaiting)
            _waiting.Add(seat);
    }
}
