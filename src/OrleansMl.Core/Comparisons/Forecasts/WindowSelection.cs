using OrleansMl.Core.Datasets;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Tasks.Forecasts;

namespace OrleansMl.Core.Comparisons.Forecasts;

/// <summary>Chooses the windows on which one or two forecasts are scored.</summary>
/// <remarks>
/// This is rolling-origin evaluation. Each series is cut into consecutive windows of the shorter horizon, and every version forecasts a window
/// from the same origin. A value is scored only if all versions can forecast it without having been fitted on it. If there is no such value,
/// in-sample ones are scored with a warning.
/// </remarks>
/// <param name="sides">The candidate, and then any version that it is compared with.</param>
internal sealed class WindowSelection(IReadOnlyList<ForecastSide> sides)
{
    private const string Test = "test";

    private readonly SeriesTable _table = ChooseReference(sides, side => side.Plan).Table;
    private readonly int _horizon = sides.Min(side => side.Plan.Horizon);
    private readonly int _minHistory = sides.Max(side => side.Plan.MinHistory());

    /// <summary>
    /// Returns the version whose table has the ground truth. That is the last, unless the candidate reads the rows differently, because
    /// a champion that misreads them must not win on its own values.
    /// </summary>
    public static T ChooseReference<T>(IReadOnlyList<T> versions, Func<T, ForecastPlan> planOf) =>
        planOf(versions[0]).ReadsRowsLike(planOf(versions[^1])) ? versions[^1] : versions[0];

    /// <summary>Chooses the windows of a split. Without test rows, the values after training stand in for them, or else the backtests.</summary>
    /// <param name="isSplitByTime">Whether the dataset's splits are periods.</param>
    public SharedWindows Choose(string split, bool isSplitByTime)
    {
        if (split == SharedWindows.Backtest)
            return OfBacktests();
        if (split != Test)
            return Keep(split, series => OfSplit(series, split));
        if (isSplitByTime && _table.FindTestStart() is { } start)
            return Keep(Test, series => After(series, Math.Max(start - 1, FirstOriginOf(series))));

        // Most series must have new values, and choosing between two versions takes a whole window of them.
        var later = Keep(Test, series => After(series, KnownEndOf(series)));
        var steps = sides.Count == 1 ? 1 : _horizon;
        var continued = later
            .Rows.Where(row => row.Step >= steps)
            .DistinctBy(row => row.Key)
            .Count();
        return 2 * continued > _table.Series.Count ? later : Largest([later, OfBacktests()]);
    }

    /// <summary>Returns where a version's forecast of a row comes from.</summary>
    public ForecastSource SourceOf(ForecastSide side, ForecastRow row) =>
        side.SourceOf(row, sides.FirstOrDefault(other => other != side));

    /// <summary>Returns what limits the meaning of the scores on some windows.</summary>
    public IEnumerable<string> Warn(SharedWindows windows)
    {
        if (!windows.IsHeldOut)
            yield return "The scores are too optimistic, because a version was fitted on the scored values.";
        if (windows.Omitted > 0)
            yield return $"The metrics omit {Plurals.Count(windows.Omitted, "value")} that a version was fitted on, or has too little history for.";
        if (sides[0].Plan.Horizon != sides[^1].Plan.Horizon)
            yield return $"The horizons differ, so only the first {Plurals.Count(_horizon, "step")} are compared.";
        if (!sides[0].Plan.ReadsRowsLike(sides[^1].Plan))
            yield return $"The versions differ in 'gaps' or 'duplicates'. The true values follow the settings of {sides[0].Version.Id}.";
        if (_table.Problems.Count > 0)
            yield return $"The metrics omit {_table.Problems.Count:N0} series with invalid rows. {_table.Problems.First().Value}";

        foreach (
            var side in sides.Where(side =>
                side.BacktestModel.IsEmpty && windows.Split == SharedWindows.Backtest
            )
        )
            yield return $"{side.Version.Id} was imported or trained by an earlier release, so its backtest cannot be repeated in full, and its scores may differ from its run's. To compare all windows, train its configuration again.";
    }

    private static SharedWindows Largest(IEnumerable<SharedWindows> choices) =>
        choices.MaxBy(windows => (windows.IsHeldOut, windows.Rows.Count))!;

    /// <summary>Returns the grid index before the dataset's first row of a series. Earlier values are only history.</summary>
    private static long HistoryEndOf(TimeSeries series)
    {
        var first = Array.FindIndex(series.Rows, row => row != default);
        return series.First + SeriesMath.LastObserved(series.Values.AsSpan(0, first));
    }

    private long FirstOriginOf(TimeSeries series) => series.First + _minHistory - 1;

    /// <summary>Returns the origin from which the versions would have served a series' new values.</summary>
    private long KnownEndOf(TimeSeries series) =>
        Math.Max(
            Math.Max(FirstOriginOf(series), HistoryEndOf(series)),
            sides.Max(side => side.FitOf(series.Key)?.End) ?? long.MinValue
        );

    /// <summary>Takes the candidate's windows, unless more values of the other version's windows can be scored.</summary>
    private SharedWindows OfBacktests()
    {
        var own = OfBacktest(sides[0]);
        return sides.Count == 1 || own is { IsHeldOut: true, Omitted: 0 }
            ? own
            : Largest([own, OfBacktest(sides[1])]);
    }

    private SharedWindows OfBacktest(ForecastSide side) =>
        Keep(SharedWindows.Backtest, series =>
            side.FitOf(series.Key) is { Windows: > 0 } fit
                ? After(series, fit.BacktestStart)
                    .TakeWhile(row => row.Index <= fit.End)
                    .Where(row => row.Origin >= FirstOriginOf(series))
                : []
        );

    private IEnumerable<ForecastRow> OfSplit(TimeSeries series, string split)
    {
        var isAll = !DatasetSplits.TryParse(split, out var wanted);
        var end = KnownEndOf(series);
        var earlierWindows = ((end - series.First) / _horizon) + 1;

        // A gap that counts as 0 belongs to the split of the row before it.
        var isWanted = false;
        foreach (var row in After(series, end - (earlierWindows * _horizon)))
        {
            var place = series.Rows[row.Index - series.First];
            if (place != default)
                isWanted = isAll || place.Split == wanted;
            if (isWanted)
                yield return row;
        }
    }

    /// <summary>Divides a series' values after an origin into consecutive windows.</summary>
    private IEnumerable<ForecastRow> After(TimeSeries series, long origin)
    {
        for (var index = Math.Max(origin, HistoryEndOf(series)) + 1; index <= series.Last; index++)
        {
            var step = (int)((index - origin - 1) % _horizon) + 1;
            if (!double.IsNaN(series.Values[index - series.First]))
                yield return new(series.Key, index - step, step);
        }
    }

    /// <summary>Keeps the rows that all versions forecast out of sample; if there are none, those that they can forecast at all.</summary>
    private SharedWindows Keep(string split, Func<TimeSeries, IEnumerable<ForecastRow>> rowsOf)
    {
        var all = _table.Series.Values.SelectMany(rowsOf).ToList();
        var possible = all.FindAll(row =>
            sides.All(side => SourceOf(side, row) is not ForecastSource.None)
        );
        var unseen = possible.FindAll(row =>
            sides.All(side => SourceOf(side, row) is not ForecastSource.InSample)
        );
        var kept = unseen.Count > 0 ? unseen : possible;
        return new(split, kept) { Omitted = all.Count - kept.Count, IsHeldOut = unseen.Count > 0 };
    }
}
