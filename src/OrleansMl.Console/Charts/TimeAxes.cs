using System.Globalization;
using OrleansMl.Contracts.History;
using OrleansMl.Core.Charts;

namespace OrleansMl.Console.Charts;

/// <summary>The axes of a time chart. Positions are percentages, so that the chart fits any width without scaling its text.</summary>
internal sealed class TimeAxes
{
    private readonly MetricHistory _history;

    /// <summary>Creates the axes of a history, with values from zero to at least <paramref name="highest"/>.</summary>
    public TimeAxes(MetricHistory history, double highest, HistoryUnit unit)
    {
        _history = history;

        // Ticks are round in the unit that their labels use.
        var factor =
            unit == HistoryUnit.Bytes && highest >= 1
                ? Math.Pow(1024, Math.Floor(Math.Log(highest, 1024)))
                : 1;
        var scale = new ChartScale([0, highest > 0 ? highest / factor : 1], 0, 1, 4);
        Values = [.. scale.Marks.Select(mark => mark * factor)];
    }

    /// <summary>The values of the horizontal grid lines, ascending.</summary>
    public IReadOnlyList<double> Values { get; }

    /// <summary>The value at the upper edge.</summary>
    public double Top => Values[^1];

    private long Seconds => (long)_history.Steps * _history.StepSeconds;

    /// <summary>Returns round times with their labels, in UTC.</summary>
    public IEnumerable<(DateTimeOffset At, string Label)> Times()
    {
        var (interval, format) = _history.Range switch
        {
            HistoryRange.Hour => (15 * TimeSpan.SecondsPerMinute, "HH:mm"),
            HistoryRange.Day => (6 * TimeSpan.SecondsPerHour, "HH:mm"),
            _ => (7 * TimeSpan.SecondsPerDay, "MMM d"),
        };

        var start = _history.From.ToUnixTimeSeconds();
        for (
            var second = (start + interval - 1) / interval * interval;
            second < start + Seconds;
            second += interval
        )
        {
            var at = DateTimeOffset.FromUnixTimeSeconds(second);
            var isMidnight = at.TimeOfDay == TimeSpan.Zero;
            yield return (
                at,
                at.ToString(isMidnight ? "MMM d" : format, CultureInfo.InvariantCulture)
            );
        }
    }

    /// <summary>Returns the position of a time, from 0 to 1.</summary>
    public double Fraction(DateTimeOffset at) =>
        Math.Clamp((at - _history.From).TotalSeconds / Seconds, 0, 1);

    /// <summary>Returns the x coordinate of a time.</summary>
    public string X(DateTimeOffset at) => Percent(Fraction(at));

    /// <summary>Returns the y coordinate of a value.</summary>
    public string Y(double value) => Percent(1 - (value / Top));

    private static string Percent(double fraction) =>
        fraction.ToString("0.##%", CultureInfo.InvariantCulture);
}
