namespace OrleansMl.Learners.Detection;

/// <summary>
/// Debounces alarms, so that one anomaly raises about one. As in the runs declustering of threshold exceedances, the events after a peak
/// belong to its cluster, and are suppressed unless they exceed it. A surprise is −ln p, so its return period is e to that power. The
/// period is a fraction of that, which keeps high false alarm rates attainable. A large deviation in the other direction, or after a
/// recovery, starts a new cluster.
/// </summary>
internal struct RefractoryPeriod
{
    /// <summary>In events.</summary>
    private const int MaxPeriod = 64;

    /// <summary>The period as a fraction of the return period: the mean number of events between two surprises of that size.</summary>
    private const double ReturnPeriodFraction = 0.15;

    /// <summary>Beyond this surprise, a second alarm needs twice the first one's excess.</summary>
    private const double EscalationThreshold = 6;

    /// <summary>Hysteresis: an anomaly ends after this many consecutive surprises below <see cref="RecoveryThreshold"/>.</summary>
    private const int RecoveryEvents = 3;
    private const double RecoveryThreshold = 5;

    /// <summary>The stored state does not say whether an anomaly has ended, so its alarm must not be repeated.</summary>
    private const int UnknownDirection = 2;

    private double _peakSurprise;
    private int _eventsSincePeak;

    /// <summary>The sign of the errors of an anomaly that has not ended; otherwise 0.</summary>
    private int _direction;
    private int _normalEvents;

    public readonly bool Suppresses(in Assessment seen) =>
        !StartsAnomaly(seen) && Suppresses(seen.Surprise!.Value);

    private readonly bool Suppresses(double surprise) =>
        surprise < _peakSurprise + Math.Max(0, _peakSurprise - EscalationThreshold)
        && IsWithinPeriod(Math.Min(surprise, _peakSurprise));

    public void Add(in Assessment seen)
    {
        var surprise = seen.IsReportable ? seen.Surprise!.Value : 0;
        if (
            StartsAnomaly(seen)
            || (
                !Suppresses(surprise)
                && (surprise > _peakSurprise || !IsWithinPeriod(_peakSurprise))
            )
        )
        {
            this = new()
            {
                _peakSurprise = surprise,
                _eventsSincePeak = 1,
                _direction = Math.Sign(seen.Error),
            };
            return;
        }

        _eventsSincePeak = seen is { IsReportable: true, IsFar: true } ? 1 : _eventsSincePeak + 1;
        _normalEvents =
            seen.IsReportable && seen.OwnSurprise >= RecoveryThreshold ? 0 : _normalEvents + 1;
        if (_normalEvents >= RecoveryEvents)
            _direction = 0;
    }

    public readonly void WriteExtension(BinaryWriter writer)
    {
        writer.Write((sbyte)_direction);
        writer.Write((byte)_normalEvents);
    }

    public void ReadExtension(BinaryReader reader)
    {
        _direction = reader.ReadSByte();
        _normalEvents = reader.ReadByte();
    }

    public readonly void Write(BinaryWriter writer)
    {
        writer.Write(_peakSurprise);
        writer.Write((byte)_eventsSincePeak);
    }

    public void Read(BinaryReader reader)
    {
        _peakSurprise = reader.ReadDouble();
        _eventsSincePeak = reader.ReadAtMost(MaxPeriod);
        _direction = UnknownDirection;
    }

    // A return to the long-term level ends an anomaly, however far the forecast has followed it.
    private readonly bool StartsAnomaly(in Assessment seen) =>
        seen is { IsReportable: true, IsFar: true }
        && _direction != UnknownDirection
        && Math.Sign(seen.Error) != _direction
        && (
            seen.IsOutage
            || 2 * Math.Abs(seen.Value - seen.Forecast.Baseline) > Math.Abs(seen.Error)
        );

    private readonly bool IsWithinPeriod(double surprise) =>
        _eventsSincePeak < MaxPeriod
        && surprise > 1
        && _eventsSincePeak < ReturnPeriodFraction * Math.Exp(surprise);
}
