namespace OrleansMl.Core.Training.Tasks.Forecasts.Calendars;

/// <summary>A day that moves within the month, such as the first working day or the third Friday.</summary>
/// <param name="Day">The day of the month from which a permitted weekday is sought.</param>
/// <param name="Weekday">The permitted weekday; null for Monday to Friday.</param>
/// <param name="Direction">1 to seek forward, -1 to seek backward.</param>
public sealed record MonthRule(int Day, DayOfWeek? Weekday, int Direction)
{
    /// <summary>Holidays move a row by at most this many days from the rule's date.</summary>
    internal const int ToleranceDays = 6;

    private const int LongestMonth = 31;

    /// <summary>Returns the rule that gives most of some dates.</summary>
    internal static MonthRule Find(IReadOnlyList<DateTime> dates)
    {
        DayOfWeek? weekday = dates.All(date => date.DayOfWeek == dates[0].DayOfWeek)
            ? dates[0].DayOfWeek
            : null;
        return Enumerable
            .Range(1, LongestMonth)
            .SelectMany(day => new MonthRule[] { new(day, weekday, 1), new(day, weekday, -1) })
            .MaxBy(rule => dates.Count(rule.Gives))!;
    }

    // The search for a weekday may have left the month.
    internal bool Gives(DateTime date) =>
        DateIn(date) == date
        || (date.Year is > 1 and < TimeGrid.MaxYear && DateIn(date.AddMonths(-Direction)) == date);

    /// <summary>Moves a date to the rule's day of its month.</summary>
    internal DateTime DateIn(DateTime month)
    {
        var date = month.AddDays(
            Math.Min(Day, DateTime.DaysInMonth(month.Year, month.Month)) - month.Day
        );
        while (!Permits(date.DayOfWeek) && date.Year is > 1 and < TimeGrid.MaxYear)
            date = date.AddDays(Direction);
        return date;
    }

    private bool Permits(DayOfWeek day) =>
        Weekday is null ? day is not (DayOfWeek.Saturday or DayOfWeek.Sunday) : day == Weekday;
}
