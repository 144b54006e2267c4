using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Core.Training.Tasks.Forecasts;

/// <summary>Divides scored forecasts into the largest independent units of which there are enough for a test.</summary>
internal static class ForecastUnits
{
    private const int MinSeries = 8;
    private const int MinWindows = 4;

    /// <summary>Returns the positions of each unit's rows, and the kind of unit as a plural noun.</summary>
    public static (List<int[]> Units, string Name) Divide(IReadOnlyList<ScoredRow> rows)
    {
        var windows = Enumerable.Range(0, rows.Count).GroupBy(row => rows[row].Unit).ToList();
        var series = windows.GroupBy(window => ForecastRow.SeriesOf(window.Key)).ToList();
        if (series.Count >= MinSeries)
            return (
                series.ConvertAll(each => each.SelectMany(window => window).ToArray()),
                "series"
            );
        if (!SplitsWindows(rows))
            return (windows.ConvertAll(window => window.ToArray()), "the windows of all series");

        var length = Math.Max(1, rows.Count / MinWindows);
        return ([.. windows.SelectMany(window => window.Chunk(length))], "parts of the windows");
    }

    /// <summary>Returns whether the units are parts of windows, whose errors are not truly independent.</summary>
    public static bool SplitsWindows(IReadOnlyList<ScoredRow> rows) =>
        rows.DistinctBy(row => row.Unit).Take(MinWindows).Count() < MinWindows;
}
