using System.Globalization;
using System.Text.RegularExpressions;
using static OrleansMl.Core.Training.Tasks.Forecasts.TimeGrid;

namespace OrleansMl.Core.Training.Tasks.Forecasts.Calendars;

/// <summary>Reads the setting <c>step</c>.</summary>
internal static partial class StepSetting
{
    public const string Expected =
        "hour, day, week, month, quarter or year, a multiple such as '15 minutes', or 'week from sunday'";

    [GeneratedRegex(
        "^((?<count>[1-9][0-9]{0,2}) )?(?<unit>[a-z]+?)s?( from (?<start>[a-z]+))?$",
        RegexOptions.ExplicitCapture,
        Timeout.Infinite
    )]
    private static partial Regex Form { get; }

    /// <summary>Returns the grid whose steps begin where the calendar's do; null if the text is invalid.</summary>
    public static TimeGrid? Parse(string text)
    {
        var groups = Form.Match(text.ToLowerInvariant()).Groups;
        var count = groups["count"].Success
            ? int.Parse(groups["count"].Value, CultureInfo.InvariantCulture)
            : 1;
        var start = DayOfWeek.Monday;
        if (
            groups["start"].Success
            && !(
                groups["unit"].Value is "week"
                && Enum.TryParse(groups["start"].Value, ignoreCase: true, out start)
            )
        )
            return null;

        return groups["unit"].Value switch
        {
            "second" => Fixed(Second),
            "minute" => Fixed(Minute),
            "hour" => Fixed(Hour),
            "day" => Fixed(Day),
            "week" => Fixed(Week),
            "month" => Months(1),
            "quarter" => Months(3),
            "year" => Months(MonthsPerYear),
            _ => null,
        };

        TimeGrid Fixed(long length) =>
            new(TimeUnit.Microsecond, count * length, (start - DateTime.UnixEpoch.DayOfWeek) * Day)
            {
                Aggregates = true,
            };

        TimeGrid Months(int months) =>
            new(TimeUnit.Month, count * months, Anchor: 0) { Aggregates = true };
    }
}
