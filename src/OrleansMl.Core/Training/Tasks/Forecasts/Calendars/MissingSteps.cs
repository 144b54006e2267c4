using OrleansMl.Contracts;

namespace OrleansMl.Core.Training.Tasks.Forecasts.Calendars;

/// <summary>
/// Rejects series with so many steps without a row that a forecast depends on what those mean. If a list of sales is read as having
/// unknown steps, every step gets the forecast of a step with sales.
/// </summary>
public static class MissingSteps
{
    private const double MaxFraction = 0.1;

    /// <summary>The same for any one series, which varies more.</summary>
    private const double MaxFractionOfSeries = 1.0 / 3;

    /// <summary>Checks the training rows, unless the configuration decides what a missing step means.</summary>
    /// <exception cref="InvalidInputException">Too many steps are missing.</exception>
    public static void Check(ForecastPlan plan, SeriesTable table)
    {
        if (!plan.AssumesGaps)
            return;

        var closed = new ClosedSteps(table);
        var counts = table.Series.Values.Select(series => Count(series, closed)).ToList();
        var doubtful = table
            .Series.Values.Zip(counts)
            .Where(each => plan.Duplicates is DuplicateRule.Sum || !StaysClearOfZero(each.First))
            .Sum(each => each.Second.Missing);
        var steps = counts.Sum(each => each.Steps);
        if (doubtful > MaxFraction * steps)
            Check(plan, "The rows have", (counts.Sum(each => each.Missing), steps), MaxFraction);
        foreach (var (key, count) in table.Series.Keys.Zip(counts))
            Check(plan, $"{SeriesTable.Describe(key)} has", count, MaxFractionOfSeries);
    }

    /// <summary>Checks a history that a caller sent.</summary>
    /// <exception cref="InvalidInputException">Too many steps are missing.</exception>
    internal static void CheckSent(ForecastPlan plan, SeriesTable table)
    {
        if (plan.AssumesGaps && table.Series.Values.FirstOrDefault() is { } series)
            Check(plan, "The history has", Count(series, new(table)), MaxFractionOfSeries);
    }

    /// <summary>Names the settings that decide what steps without a row mean.</summary>
    internal static string DescribeChoice(ForecastPlan plan) =>
        (
            plan.Known is [_, ..]
                ? "If they are 0, add them as rows with their known columns."
                : "If they are 0, as in a list of sales, train with 'gaps: zero' (--gaps zero)."
        ) + " If they are unknown, train with 'gaps: missing' (--gaps missing).";

    private static void Check(
        ForecastPlan plan,
        string subject,
        (int Missing, int Steps) count,
        double maxFraction
    )
    {
        if (count.Missing >= StrayRows.MinValues && count.Missing > maxFraction * count.Steps)
            throw new InvalidInputException(
                $"{subject} no value at {100.0 * count.Missing / count.Steps:0}% of the steps. {DescribeChoice(plan)}"
            );
    }

    /// <summary>
    /// Returns whether a series' values thin out far above 0. Sales that are sometimes 0 are also often small, or often one unit at a fixed
    /// price. Only large orders on few steps look the same, and those exceed <see cref="MaxFractionOfSeries"/>.
    /// </summary>
    private static bool StaysClearOfZero(TimeSeries series)
    {
        double[] values = [.. series.Values.Where(value => !double.IsNaN(value)).Order()];
        return values.Length >= StrayRows.MinValues
            && values[0] > StrayRows.Collapse * values[values.Length / 2]
            && values[0] > 0
            && values[0] < values[(int)(MaxFraction * values.Length)];
    }

    /// <summary>Counts the steps without a row, and all steps. Both leave out closing times, and the longest gap as an outage.</summary>
    private static (int Missing, int Steps) Count(TimeSeries series, ClosedSteps closed)
    {
        var rows = 0;
        var missing = 0;
        var gap = 0;
        var longest = 0;
        for (var i = 0; i < series.Values.Length; i++)
        {
            // A row with a code such as -9999 says that its value is unknown.
            if (!double.IsNaN(series.Values[i]) || series.Rows.ElementAtOrDefault(i) != default)
            {
                rows++;
                gap = 0;
            }
            else if (!closed.IsUsuallyClosed(series, series.First + i))
            {
                missing++;
                longest = Math.Max(longest, ++gap);
            }
        }
        return (missing - longest, rows + missing - longest);
    }
}
