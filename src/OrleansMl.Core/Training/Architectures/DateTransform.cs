using OrleansMl.Core.Training.Configuration.Times;

namespace OrleansMl.Core.Training.Architectures;

/// <summary>
/// INT64 N×1 (microseconds since 1970-01-01 00:00, long.MinValue where missing) → float N×Width: the scaled timestamp, then one-hot month,
/// weekday and, if the column has times, hour. All zeros when missing.
/// </summary>
/// <param name="Shift">Subtracted from the timestamp.</param>
/// <param name="Scale">The positive divisor; infinite for a constant column.</param>
/// <param name="HasTimes">Whether the column includes the time of day.</param>
/// <param name="AllowsMissing">Whether requests may omit the value.</param>
public sealed record DateTransform(long Shift, double Scale, bool HasTimes, bool AllowsMissing)
    : InputTransform
{
    /// <summary>Microseconds per hour.</summary>
    public const long Hour = 3_600_000_000;

    /// <summary>Microseconds per day.</summary>
    public const long Day = 24 * Hour;

    public const int Months = 12;

    public const int Weekdays = 7;

    public const int Hours = 24;

    /// <summary>The only cycles that are read; null for all, and the timestamp. The features of the rest stay 0.</summary>
    public IReadOnlyList<DateCycle>? Cycles { get; init; }

    /// <summary>The number of features per timestamp.</summary>
    public int Width => 1 + Months + Weekdays + (HasTimes ? Hours : 0);

    public bool Reads(DateCycle cycle) => Cycles?.Contains(cycle) is not false;

    /// <summary>Writes a timestamp's features.</summary>
    public void Write(long moment, Span<float> features)
    {
        features[..Width].Clear();
        if (moment == long.MinValue)
            return;
        var time = DateTime.UnixEpoch.AddTicks(moment * TimeSpan.TicksPerMicrosecond);
        if (Cycles is null)
            features[0] = (float)((moment - Shift) / Scale);
        // Months count from March, as in the exported graph, so that the leap day ends the year.
        if (Reads(DateCycle.Month))
            features[1 + ((time.Month + 9) % Months)] = 1;
        if (Reads(DateCycle.Weekday))
            features[1 + Months + (((int)time.DayOfWeek + 6) % Weekdays)] = 1;
        if (HasTimes && Reads(DateCycle.Hour))
            features[1 + Months + Weekdays + time.Hour] = 1;
    }
}
