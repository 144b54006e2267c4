using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Architectures;

namespace OrleansMl.Core.Training.Tasks.Forecasts.Effects;

/// <summary>
/// Finds known values such as a price of -9999 or in cents, one of which would flatten a least-squares slope. Each series is judged
/// by its own values other than 0, so neither its price level nor a rare discount counts. Not thread-safe.
/// </summary>
internal sealed class KnownOutliers(ForecastPlan plan, TimeGrid grid)
{
    /// <summary>An outlier is over this multiple of every usual value. A long tail has no such gap.</summary>
    private const double MinGap = 10;

    /// <summary>Positive values within this ratio are a level, such as a price, which does not change its sign.</summary>
    private const double MaxLevelRatio = 5;

    /// <summary>At most one in this many values is an outlier.</summary>
    private const int ValuesPerOutlier = 5;

    private const int MinEpisodes = 3;
    private const double MinStandardErrors = 3;

    private readonly List<(string Key, int Column, int Rows, string Example)> _found = [];

    /// <summary>The caveats for forecasts. A column without terms has no estimated effect.</summary>
    public IEnumerable<SeriesNote> Notes =>
        _found
            .Where(each => plan.Regressors?.Any(term => term.Column == each.Column) is true)
            .Select(each => new SeriesNote(
                each.Key,
                Describe(each.Column, each.Rows, each.Example)
            ));

    /// <summary>Returns whether a value is implausible beside the range of the usual ones.</summary>
    public static bool IsFar(double value, (double Min, double Max) usual) =>
        (value <= 0 && IsLevel(usual))
        || (Math.Max(-usual.Min, usual.Max) is > 0 and var size && Math.Abs(value) > MinGap * size);

    /// <summary>Returns a numeric column's values in their original unit, or none for another column.</summary>
    public static double[] Read(ForecastPlan plan, TimeSeries series, int column)
    {
        if (
            series.Known.Length == 0
            || plan.Known![column].Input.Transform is not NumberTransform number
        )
            return [];

        var values = new double[series.Values.Length];
        for (var i = 0; i < values.Length; i++)
            values[i] = (series.KnownAt(plan, i, column) * number.Scale) + number.Shift;
        return values;
    }

    /// <summary>Describes the outliers of all series, without naming any series.</summary>
    public IEnumerable<string> Summarize() =>
        _found
            .GroupBy(each => each.Column)
            .Select(column =>
                Describe(column.Key, column.Sum(each => each.Rows), column.First().Example)
            );

    /// <summary>Marks the outliers of a newly placed series as missing.</summary>
    public void Clear(TimeSeries series)
    {
        var width = plan.Known?.Count ?? 0;
        for (var column = 0; column < width; column++)
        {
            var values = Read(plan, series, column);
            if (Find(values, series.Values) is not [.., var last] positions)
                continue;

            foreach (var position in positions)
                series.Known[(position * width) + column] = float.NaN;
            var time = grid.Format(grid.TimeOf(series.First + last));
            _found.Add((series.Key, column, positions.Length, $"{(float)values[last]} at {time}"));
        }
    }

    private static bool IsLevel((double Min, double Max) range) =>
        range.Min > 0 && range.Max <= MaxLevelRatio * range.Min;

    private static int[] Find(double[] values, double[] targets)
    {
        double[] sizes = [.. values.Select(Math.Abs).Where(size => size > 0)];
        var most = sizes.Length / ValuesPerOutlier;
        if (most == 0)
            return [];

        Array.Sort(sizes);
        var usual = sizes.Length - most;
        while (usual < sizes.Length && sizes[usual] <= MinGap * sizes[usual - 1])
            usual++;

        var limit = sizes[usual - 1];
        var isPositive =
            values.Count(value => value < 0) <= most
            && IsLevel(
                SeriesMath.Range(Array.FindAll(values, value => value >= 0 && value <= limit))
            );
        var positions = Enumerable.Range(0, values.Length);
        var low = positions.Where(i => values[i] < (isPositive ? 0 : -limit));
        var high = positions.Where(i => values[i] > limit).ToHashSet();
        return high.Count == 0 || Responds(targets, high)
            ? [.. low]
            : [.. low.Concat(high).Order()];
    }

    /// <summary>Returns whether the target confirms large values, as it does for a campaign's budget.</summary>
    private static bool Responds(double[] targets, HashSet<int> positions)
    {
        double[] others = [.. targets.Where((_, i) => !positions.Contains(i))];
        var during = SeriesMath.Mean([.. positions.Select(i => targets[i])]);
        var mean = SeriesMath.Mean(others);
        var deviation = Math.Sqrt(
            SeriesMath.Mean(Array.ConvertAll(others, value => Math.Pow(value - mean, 2)))
        );
        var episodes = positions.Count(i => !positions.Contains(i - 1));
        if (episodes >= MinEpisodes)
            return Math.Abs(during - mean) > MinStandardErrors * deviation / Math.Sqrt(episodes);

        // So few episodes may coincide with an ordinary peak.
        var (min, max) = SeriesMath.Range(others);
        return during < min - deviation || during > max + deviation;
    }

    private string Describe(int column, int rows, string example) =>
        $"The effect of '{plan.Known![column].Input.Column}' is estimated without {Plurals.Count(rows, "value")} far outside the series' usual range, such as {example}. Append corrected rows to replace wrong values.";
}
