namespace OrleansMl.Grains.Scaling;

/// <summary>The call statistics of one movable activation. The rebalancer's lock guards them.</summary>
internal sealed class GrainLoad
{
    private long _lastPeriod = -1;
    private double _lastRate;

    /// <summary>The calls that started in the current period.</summary>
    public int Calls { get; set; }

    /// <summary>The calls that have not returned yet.</summary>
    public int Running { get; set; }

    /// <summary>The silo that the grain moves to after its next call.</summary>
    public SiloAddress? Destination { get; set; }

    /// <summary>
    /// Ends a period and returns its rate of calls, or 0 if the period before had less than half that rate: neither a burst nor a grain that
    /// just arrived is worth a move.
    /// </summary>
    public double EndPeriod(long period, TimeSpan length)
    {
        var rate = Calls / length.TotalSeconds;
        var isSustained = _lastPeriod == period - 1 && _lastRate >= rate / 2;
        _lastPeriod = period;
        _lastRate = rate;
        Calls = 0;
        Destination = null;
        return isSustained ? rate : 0;
    }
}
