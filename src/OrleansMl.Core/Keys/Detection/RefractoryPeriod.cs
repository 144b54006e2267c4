namespace OrleansMl.Core.Keys.Detection;

/// <summary>
/// Suppresses the events that follow a surprising one, unless they are more surprising, so that one anomaly raises about one alarm.
/// The period is short after a small surprise, which keeps high false alarm rates attainable.
/// </summary>
internal struct RefractoryPeriod
{
    /// <summary>In events.</summary>
    private const int LongestPeriod = 64;

    /// <summary>The period as a fraction of the mean number of events between two surprises of that size.</summary>
    private const double Fraction = 0.15;

    /// <summary>Beyond this surprise, a second alarm needs twice the first one's excess.</summary>
    private const double Notable = 6;

    private double _peak;
    private int _age;

    public readonly bool Suppresses(double surprise) =>
        surprise < _peak + Math.Max(0, _peak - Notable) && Lasts(Math.Min(surprise, _peak));

    public void Add(double surprise)
    {
        var starts = !Suppresses(surprise) && (surprise > _peak || !Lasts(_peak));
        (_peak, _age) = starts ? (surprise, 1) : (_peak, _age + 1);
    }

    public readonly void Write(BinaryWriter writer)
    {
        writer.Write(_peak);
        writer.Write((byte)_age);
    }

    public void Read(BinaryReader reader) =>
        (_peak, _age) = (reader.ReadDouble(), reader.ReadAtMost(LongestPeriod));

    private readonly bool Lasts(double surprise) =>
        _age < LongestPeriod && surprise > 1 && _age < Fraction * Math.Exp(surprise);
}
