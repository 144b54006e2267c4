namespace OrleansMl.Learners.Detection;

/// <summary>The settings that all detectors of a learner share.</summary>
/// <param name="FalseAlarmRate">The fraction of normal events that may raise an alarm. It is calibrated from 0.001 to 0.05, and roughly down to 0.0001.</param>
public sealed record DetectorRules(double FalseAlarmRate)
{
    /// <summary>The zone whose clock the daily and weekly patterns follow; null for UTC.</summary>
    public TimeZoneInfo? Zone { get; init; }

    /// <summary>1 if only high values raise an alarm, -1 if only low ones do, and otherwise 0.</summary>
    public int Side { get; init; }

    public double MinDeviation { get; init; }

    /// <summary>The number of equal values in a row that raises an alarm; 0 for never, and null to learn it.</summary>
    public int? StuckAfter { get; init; }

    public bool IsCounter { get; init; }

    /// <summary>False if the times are those of publication, whose distances say little about a counter's increase.</summary>
    public bool HasEventTimes { get; init; } = true;

    internal bool Reports(double error) => Side * error >= 0 && Math.Abs(error) >= MinDeviation;

    internal long ToLocal(long time) =>
        Zone is null
            ? time
            : time
                + (long)
                    Zone.GetUtcOffset(
                        DateTimeOffset.FromUnixTimeMilliseconds(time)
                    ).TotalMilliseconds;
}
