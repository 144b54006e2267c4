namespace OrleansMl.Learners.Detection;

/// <summary>Converts the readings of a counter to increases per hour, or per event if they have no times of their own.</summary>
internal sealed class RunningTotal
{
    private const double Hour = 3_600_000;

    /// <summary>The increase over more typical intervals than this is an average, and does not belong to one time of day.</summary>
    private const double MaxIntervals = 4;

    private RecentMedian _intervals;
    private double _total = double.NaN;
    private long _time;

    // A reading that went back in value or time. Only the next one shows whether the counter has restarted there.
    private double _restart = double.NaN;
    private long _restartTime;

    /// <summary>Returns the total that a reading follows, the hours or events since, and the increase for each; null if that is unknown.</summary>
    public (double Total, double Span, double? Increase) Compare(
        long time,
        double? value,
        DetectorRules rules
    )
    {
        var hasRestarted = !double.IsNaN(_restart) && (value < _total || time < _time);
        var total = hasRestarted ? _restart : _total;
        if (double.IsNaN(total))
            return (0, 0, null);

        var elapsed = (double)time - (hasRestarted ? _restartTime : _time);
        var events = hasRestarted || double.IsNaN(_restart) ? 1 : 2;
        var span = rules.HasEventTimes ? Math.Max(0, elapsed) / Hour : events;
        var isGap =
            rules.HasEventTimes
            && _intervals.Count > 0
            && elapsed > MaxIntervals * _intervals.Value;

        // Single precision hides the rounding errors of the difference.
        return (
            total,
            span,
            span > 0 && value >= total && !isGap ? (float)((value.Value - total) / span) : null
        );
    }

    public void Add(long time, double value)
    {
        if ((value < _total || time < _time) && !(value >= _restart && time >= _restartTime))
        {
            _restart = value;
            _restartTime = time;
            return;
        }

        if (!double.IsNaN(_total) && time > _time)
            _intervals.Add(time - _time);
        _total = value;
        _time = time;
        _restart = double.NaN;
    }

    public void Write(BinaryWriter writer)
    {
        _intervals.Write(writer);
        writer.WriteAll<double>([_total, _restart]);
        writer.WriteAll<long>([_time, _restartTime]);
    }

    public void Read(BinaryReader reader)
    {
        _intervals.Read(reader);
        _total = reader.ReadDouble();
        _restart = reader.ReadDouble();
        _time = reader.ReadInt64();
        _restartTime = reader.ReadInt64();
    }
}
