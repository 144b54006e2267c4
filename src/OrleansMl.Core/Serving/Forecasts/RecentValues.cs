using OrleansMl.Core.Training.Tasks.Forecasts;

namespace OrleansMl.Core.Serving.Forecasts;

/// <summary>Finds values and gaps within a forecast's lags that are unlike the series' earlier ones.</summary>
/// <param name="trained">The training rows; null to rely on the table's own earlier values.</param>
internal sealed class RecentValues(ForecastPlan plan, SeriesTable table, SeriesTable? trained)
{
    /// <summary>Noise explains values near 0 until they fall short of the minimum by this many typical changes in total.</summary>
    private const double MaxShortfall = 2;

    /// <summary>A holiday or daylight saving time leaves a gap of this many steps.</summary>
    private const int OrdinaryGap = 1;

    private const int MaxNamedValues = 3;

    /// <summary>Returns a note for each series with unusual values, and for each with an unusual gap.</summary>
    public IEnumerable<SeriesNote> FindNotes()
    {
        foreach (var series in table.Series.Values)
        {
            if (FindUnusual(series) is [_, ..] positions)
                yield return new(
                    series.Key,
                    $"The forecast reads values far outside the series' earlier range: {Describe(series, positions)}. If they are wrong, append corrected rows."
                );
            if (DescribeGap(series) is { } gap)
                yield return new(series.Key, gap);
        }
    }

    /// <summary>Returns a clause that names unusual values if most series have some; null otherwise.</summary>
    public string? FindContradiction()
    {
        var unusual = table.Series.Values.Where(series => FindUnusual(series).Count > 0).ToList();
        return 2 * unusual.Count > table.Series.Count
            ? $"it has values far outside the earlier range in {unusual.Count:N0} of {table.Series.Count:N0} series, such as {Describe(unusual[0], FindUnusual(unusual[0]))}"
            : null;
    }

    /// <summary>Returns the position of the first value to check, and the values that show what is usual.</summary>
    private (int Start, double[] Earlier) Split(TimeSeries series)
    {
        var length = series.Values.Length;
        var recent = Math.Max(0, length - Math.Max(plan.Horizon, plan.Lags.Max()));
        var known = trained?.Series.GetValueOrDefault(series.Key);
        // The grid's index 0 is the last time of the training rows.
        var first = known is null
            ? Math.Max(1 - series.First, length / 2)
            : known.First - series.First;
        var start = (int)Math.Clamp(first, recent, length);
        double[] earlier = [.. known?.Values ?? [], .. series.Values.AsSpan(0, start)];
        return (start, earlier);
    }

    private List<int> FindUnusual(TimeSeries series)
    {
        var (start, earlier) = Split(series);
        var observed = Array.FindAll(earlier, value => !double.IsNaN(value));
        if (observed.Count(value => value != 0) < StrayRows.MinValues)
            return [];

        var min = observed.Min();
        var max = observed.Max();
        List<int> unusual = [];
        List<int> collapsed = [];
        for (var position = start; position < series.Values.Length; position++)
        {
            var value = series.Values[position];
            if (StrayRows.IsUnusual(value, min, max))
                unusual.Add(position);
            else if (min > 0 && value < StrayRows.Collapse * min)
                collapsed.Add(position);
            else if (!double.IsNaN(value))
            {
                // The range follows a trend.
                min = Math.Min(min, value);
                max = Math.Max(max, value);
            }
        }

        var noise = double.MinNumber(
            SeriesMath.MeanChange(observed, lag: 1),
            SeriesMath.MeanChange(earlier, plan.Seasons[0])
        );
        if (collapsed.Count * min > MaxShortfall * noise)
            unusual.AddRange(collapsed);
        unusual.Sort();
        return unusual;
    }

    private string? DescribeGap(TimeSeries series)
    {
        var (start, earlier) = Split(series);
        var (end, length) = FindLongestGap(series.Values, start);
        // A gap that reaches into the recent steps must not count as its own precedent.
        var before = earlier.AsSpan(0, SeriesMath.LastObserved(earlier) + 1);
        return length > Math.Max(OrdinaryGap, 2 * FindLongestGap(before, start: 0).Length)
            ? $"The history has a gap of {length:N0} steps from {FormatTime(series, end - length + 1)} to {FormatTime(series, end)}, which affects the forecast. Append the missing rows."
            : null;
    }

    /// <summary>Returns the longest gap that ends at or after a position.</summary>
    private static (int End, int Length) FindLongestGap(ReadOnlySpan<double> values, int start)
    {
        var longest = (End: 0, Length: 0);
        var length = 0;
        for (var position = 0; position < values.Length; position++)
        {
            length = double.IsNaN(values[position]) ? length + 1 : 0;
            if (position >= start && length >= longest.Length)
                longest = (position, length);
        }
        return longest;
    }

    private string Describe(TimeSeries series, List<int> positions)
    {
        var named = string.Join(
            ", ",
            positions
                .TakeLast(MaxNamedValues)
                .Select(position => $"{series.Values[position]} at {FormatTime(series, position)}")
        );
        return positions.Count > MaxNamedValues
            ? $"{named} and {positions.Count - MaxNamedValues:N0} more"
            : named;
    }

    private string FormatTime(TimeSeries series, int position) =>
        table.Grid.Format(table.Grid.TimeOf(series.First + position));
}
