using OrleansMl.Core.Training.Tasks.Forecasts;

namespace OrleansMl.Core.Serving.Forecasts;

/// <summary>Finds recent values that are unlike a series' earlier ones. They may be real, so the forecast reads them.</summary>
internal static class UnusualValues
{
    public static IEnumerable<SeriesNote> Find(ForecastPlan plan, SeriesTable table)
    {
        foreach (var series in table.Series.Values)
        {
            // The grid's index 0 is the last time of the training rows.
            var recent = Math.Max(1, series.Last + 1 - Math.Max(plan.Horizon, plan.Lags.Max()));
            var count = (int)
                Math.Clamp(recent - series.First, series.Values.Length / 2, series.Values.Length);
            var earlier = Array.FindAll(series.Values[..count], value => !double.IsNaN(value));
            if (earlier.Count(value => value != 0) < StrayRows.MinValues)
                continue;

            var min = earlier.Min();
            var max = earlier.Max();
            var position = Array.FindLastIndex(
                series.Values,
                value => StrayRows.IsUnusual(value, min, max)
            );
            if (position >= 0)
                yield return new(
                    series.Key,
                    $"The value {series.Values[position]} at {table.Grid.Format(table.Grid.TimeOf(series.First + position))} is far outside the series' earlier range, and affects the forecast. If it is wrong, append a corrected row."
                );
        }
    }
}
