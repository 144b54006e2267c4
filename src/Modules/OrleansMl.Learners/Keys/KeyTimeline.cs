namespace OrleansMl.Learners.Keys;

/// <summary>The latest event times of a key, from which a late event gets about the weight that it would have had in order.</summary>
internal sealed class KeyTimeline
{
    public const int Bytes = 240;
    private const int Capacity = 16;

    /// <summary>With fewer later events, an event counts as being in order.</summary>
    private const int MinLater = 3;

    private readonly List<long> _times = [];

    /// <summary>The fading number of events that came at least a half-life late. In order, they would have faded each other.</summary>
    private double _backfilled;

    public static KeyTimeline Read(BinaryReader reader)
    {
        var timeline = new KeyTimeline { _backfilled = reader.ReadDouble() };
        for (int left = reader.ReadByte(); left > 0; left--)
            timeline._times.Add(reader.ReadInt64());
        return timeline;
    }

    public void Write(BinaryWriter writer)
    {
        writer.Write(_backfilled);
        writer.Write((byte)_times.Count);
        foreach (var time in _times)
            writer.Write(time);
    }

    /// <param name="events">The number of events that the key has learned.</param>
    public Recency Add(long ticks, long events, double retention)
    {
        var place = _times.Count;
        while (place > 0 && _times[place - 1] > ticks)
            place--;

        double later = _times.Count - place;
        if (later < Capacity)
            Insert(place, ticks);
        else
            later = Math.Min(
                events,
                later * (_times[^1] - ticks) / Math.Max(1, _times[^1] - _times[0])
            );
        if (later < MinLater)
        {
            _backfilled *= retention;
            return new(retention);
        }

        var weight = Math.Pow(retention, later);
        if (weight < 0.5)
        {
            weight *= Math.Pow(retention, _backfilled);
            _backfilled++;
        }
        return new(Retention: 1, weight, IsLate: true);
    }

    private void Insert(int place, long ticks)
    {
        _times.Insert(place, ticks);
        if (_times.Count > Capacity)
            _times.RemoveAt(0);
    }
}
