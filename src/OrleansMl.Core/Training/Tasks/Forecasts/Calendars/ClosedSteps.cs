namespace OrleansMl.Core.Training.Tasks.Forecasts.Calendars;

/// <summary>Finds the times of the week at which an otherwise regular series has no rows, such as a store's Sundays. Not thread-safe.</summary>
internal sealed class ClosedSteps(SeriesTable table)
{
    public const string Note =
        "The series usually has no row at this time of the week, as if closed, so no observation supports this forecast.";

    private const int MinWeeks = 3;
    private const int MaxWeeks = 12;

    /// <summary>A closed step may have a value once in this many weeks, as on a Sunday before Christmas.</summary>
    private const int WeeksPerException = 6;

    /// <summary>A regular series has values at this fraction of its open steps. A slow item has not.</summary>
    private const double MinFilled = 0.8;

    private readonly Dictionary<string, bool> _isRegular = [];

    private readonly int _week = table.Grid switch
    {
        { Unit: TimeUnit.BusinessDay } => 5,
        { Unit: TimeUnit.Microsecond, Step: >= TimeGrid.Minute and <= TimeGrid.Day and var step }
            when TimeGrid.Week % step == 0 => (int)(TimeGrid.Week / step),
        _ => 0,
    };

    /// <summary>Returns whether a step after a series' last one is closed.</summary>
    public bool Contains(string key, long index) =>
        table.Series.TryGetValue(key, out var series)
        && index > series.Last
        && IsUsuallyClosed(series, index);

    /// <summary>Returns whether a series' last weeks have no rows at a step's time of the week.</summary>
    public bool IsUsuallyClosed(TimeSeries series, long index)
    {
        if (_week == 0)
            return false;

        var weeks = Math.Min(MaxWeeks, series.Values.Length / _week);
        var exceptions = weeks / WeeksPerException;
        var ahead = (int)((index - series.Last - 1) % _week);
        if (weeks < MinWeeks || CountValues((ahead + _week) % _week) > exceptions)
            return false;

        if (!_isRegular.TryGetValue(series.Key, out var isRegular))
        {
            var open = Enumerable
                .Range(0, _week)
                .Select(CountValues)
                .Where(count => count > exceptions);
            isRegular = open.DefaultIfEmpty().Average() >= MinFilled * weeks;
            _isRegular[series.Key] = isRegular;
        }
        return isRegular;

        int CountValues(int phase) =>
            Enumerable
                .Range(1, weeks)
                .Count(back => !double.IsNaN(series.Values[^((back * _week) - phase)]));
    }
}
