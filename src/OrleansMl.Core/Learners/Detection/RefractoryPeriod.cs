namespace OrleansMl.Core.Learners.Detection;

/// <summary>
/// Suppresses the events that follow a surprising one, unless they are more surprising, so that one anomaly raises about one alarm.
/// The period is short after a small surprise, which keeps high false alarm rates attainable. Once the values are normal again, and on
/// the other side, only marginal surprises are suppressed.
/// </summary>
internal struct RefractoryPeriod
{
    /// <summary>In events.</summary>
    private const int LongestPeriod = 64;

    /// <summary>The period as a fraction of the mean number of events between two surprises of that size.</summary>
    private const double Fraction = 0.15;

    /// <summary>Beyond this surprise, a second alarm needs twice the first one's excess.</summary>
    private const double Notable = 6;

    /// <summary>The number of unsurprising events in a row that end an anomaly.</summary>
    private const int CalmEvents = 3;
    private const double Calm = 5;

    /// <summary>Earlier releases did not store whether an anomaly has ended, and an upgrade must not repeat its alarm.</summary>
    private const int UnknownSide = 2;

    private double _peak;
    private int _age;

    /// <summary>The sign of the errors of an anomaly that has not ended; otherwise 0.</summary>
    private int _side;
    private int _calm;

    public readonly bool Suppresses(in Assessment seen) =>
        !IsNew(seen) && Suppresses(seen.Surprise!.Value);

    private readonly bool Suppresses(double surprise) =>
        surprise < _peak + Math.Max(0, _peak - Notable) && Lasts(Math.Min(surprise, _peak));

    public void Add(in Assessment seen)
    {
        var surprise = seen.IsReportable ? seen.Surprise!.Value : 0;
        if (IsNew(seen) || (!Suppresses(surprise) && (surprise > _peak || !Lasts(_peak))))
        {
            this = new()
            {
                _peak = surprise,
                _age = 1,
                _side = Math.Sign(seen.Error),
            };
            return;
        }

        _age = seen is { IsReportable: true, IsFar: true } ? 1 : _age + 1;
        _calm = seen.IsReportable && seen.OwnSurprise >= Calm ? 0 : _calm + 1;
        if (_calm >= CalmEvents)
            _side = 0;
    }

    public readonly void WriteExtension(BinaryWriter writer)
    {
        writer.Write((sbyte)_side);
        writer.Write((byte)_calm);
    }

    public void ReadExtension(BinaryReader reader)
    {
        _side = reader.ReadSByte();
        _calm = reader.ReadByte();
    }

    public readonly void Write(BinaryWriter writer)
    {
        writer.Write(_peak);
        writer.Write((byte)_age);
    }

    public void Read(BinaryReader reader)
    {
        _peak = reader.ReadDouble();
        _age = reader.ReadAtMost(LongestPeriod);
        _side = UnknownSide;
    }

    // A return to the baseline ends an anomaly, however far the forecast has followed it.
    private readonly bool IsNew(in Assessment seen) =>
        seen is { IsReportable: true, IsFar: true }
        && _side != UnknownSide
        && Math.Sign(seen.Error) != _side
        && (
            seen.IsOutage
            || 2 * Math.Abs(seen.Value - seen.Forecast.Baseline) > Math.Abs(seen.Error)
        );

    private readonly bool Lasts(double surprise) =>
        _age < LongestPeriod && surprise > 1 && _age < Fraction * Math.Exp(surprise);
}
