using OrleansMl.Core.Training.Tasks.Forecasts;

namespace OrleansMl.Core.Serving.Forecasts;

/// <summary>Decides whether a table that replaced a history continues it.</summary>
internal sealed class HistoryComparison
{
    /// <summary>The fraction of a replacement's rows that may be corrections or strays.</summary>
    private const double MaxChangedFraction = 0.25;

    /// <summary>Without shared times, a series' level may differ from all earlier values by this factor.</summary>
    private const double MaxLevelRatio = 4;

    private readonly ForecastPlan _plan;
    private readonly SeriesTable _history;
    private readonly SeriesTable _replacement;
    private readonly List<Pair> _pairs;

    public HistoryComparison(ForecastPlan plan, SeriesTable history, SeriesTable replacement)
    {
        _plan = plan;
        _history = history;
        _replacement = replacement;
        _pairs =
        [
            .. history
                .Series.Values.Where(series => replacement.Series.ContainsKey(series.Key))
                .Select(series => Compare(series, replacement.Series[series.Key])),
        ];
    }

    /// <summary>Whether the tables share enough times to compare their values.</summary>
    public bool Overlaps =>
        _pairs.Exists(pair =>
            pair.Shared >= Math.Min(StrayRows.MinValues, pair.Earlier.Values.Length)
        );

    /// <summary>The history's series with a value in their last steps. A fresh export may omit the others.</summary>
    private IEnumerable<TimeSeries> Active =>
        _history.Series.Values.Where(series =>
            series.Last > _history.Last - _plan.Horizon
            && series.Values.TakeLast(_plan.Horizon).Any(value => value is not (0 or double.NaN))
        );

    /// <summary>Returns a clause that says how the replacement contradicts the history; null if it continues it.</summary>
    public string? FindContradiction()
    {
        var grid = _history.Grid;
        if (_history.Series.Count == 0)
            return null;
        if (_replacement.MisfitFraction > MaxChangedFraction)
            return $"it does not have one row per series and step of {grid.Describe()}";

        var active = Active.Count();
        var absent = Active.Count(series => !_replacement.Series.ContainsKey(series.Key));
        if (_pairs.Count == 0)
            return "it has none of the model's series";
        if (2 * absent > active)
            return $"it lacks {absent:N0} of the {active:N0} series";

        var shared = _pairs.Sum(pair => pair.Shared);
        var changed = _pairs.Sum(pair => pair.Changed);
        if (Overlaps && changed > MaxChangedFraction * shared)
            return $"{changed:N0} of its {shared:N0} values for the same series and times clearly differ, as with another unit";
        if (!Overlaps && 2 * _pairs.Count(HasOtherLevel) > _pairs.Count)
            return $"its values are over {MaxLevelRatio} times larger or smaller, as with another unit";

        return _replacement.Last < _history.Last - _plan.Horizon
            ? $"it ends already at {grid.Format(grid.TimeOf(_replacement.Last))}"
            : null;
    }

    /// <summary>Returns the replacement, with the history's values for series that it lacks or that are shorter than the model needs.</summary>
    public SeriesTable Complete()
    {
        var series = _replacement.Series.ToDictionary();
        List<SeriesNote> notes = [];
        foreach (var (earlier, later, shared, changed) in _pairs)
        {
            if (changed >= StrayRows.MinValues && 2 * changed > shared)
                notes.Add(
                    new(
                        later.Key,
                        $"A new import clearly changed {changed:N0} of the series' {shared:N0} earlier values, as with another unit."
                    )
                );
            else if (
                later.Values.Length < _plan.CountNeededValues()
                && earlier.First < later.First
                && later.First - earlier.Last <= _plan.Lags.Max()
            )
                series[later.Key] = new(
                    later.Key,
                    earlier.First,
                    [.. earlier.Until(later.First - 1).Span, .. later.Values]
                )
                {
                    Known = later.Known,
                };
        }

        foreach (var absent in Active.Where(each => !_replacement.Series.ContainsKey(each.Key)))
        {
            series[absent.Key] = absent;
            notes.Add(
                new(
                    absent.Key,
                    "The dataset no longer has this series, so the forecast reads the rows that the model was trained on."
                )
            );
        }
        return new SeriesTable(series, _replacement.Problems, _replacement.Grid)
        {
            Caveats = _replacement.Caveats,
        }.With(notes);
    }

    private static Pair Compare(TimeSeries earlier, TimeSeries later)
    {
        var shared = 0;
        var changed = 0;
        for (
            var index = Math.Max(earlier.First, later.First);
            index <= Math.Min(earlier.Last, later.Last);
            index++
        )
        {
            var before = earlier.Values[index - earlier.First];
            var after = later.Values[index - later.First];
            // 0 is the same in every unit.
            if (double.IsNaN(before) || double.IsNaN(after) || (before == 0 && after == 0))
                continue;

            shared++;
            if (SeriesMath.Contradict(before, after))
                changed++;
        }
        return new(earlier, later, shared, changed);
    }

    private static bool HasOtherLevel(Pair pair)
    {
        if (SizesOf(pair.Earlier) is not [_, ..] before || SizesOf(pair.Later) is not [_, ..] after)
            return false;

        var median = after[after.Length / 2];
        return median > MaxLevelRatio * before[^1] || MaxLevelRatio * median < before[0];

        static double[] SizesOf(TimeSeries series) =>
            [.. series.Values.Select(Math.Abs).Where(size => size > 0).Order()];
    }

    private sealed record Pair(TimeSeries Earlier, TimeSeries Later, int Shared, int Changed);
}
