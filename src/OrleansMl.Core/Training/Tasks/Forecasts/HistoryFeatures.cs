using System.Runtime.InteropServices;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Training.Tasks.Forecasts.Effects;

namespace OrleansMl.Core.Training.Tasks.Forecasts;

/// <summary>
/// Computes the input that a forecast's graph takes in place of a row's history. A row has the step, the note and the spread, then the
/// forecast of each local method or the anchor, scale and features of each tree method. With <see cref="ForecastPlan.AdjustsSeries"/>, the
/// floor, the intermittency and the <see cref="KnownEffects"/> follow, and then any empirical interval. Not thread-safe.
/// </summary>
/// <param name="plan">The trained plan.</param>
/// <param name="table">The series.</param>
public sealed class HistoryFeatures(ForecastPlan plan, SeriesTable table)
{
    /// <summary>The position of the steps from the origin, less 1.</summary>
    public const int Step = 0;

    /// <summary>The position of the index into <see cref="Notes"/>.</summary>
    public const int Note = 1;

    /// <summary>The position of the fold, which a backtest's model reads in place of the note.</summary>
    public const int Fold = Note;

    /// <summary>The position of the unit of the interval's ends.</summary>
    public const int Spread = 2;

    private const int FirstForecast = 3;
    private const int IntervalWidth = 4;
    private const int MinHistorySteps = 8;

    private readonly TimeGrid _grid = plan.Grid!;

    // The name of the original input does not cover the methods, so another version may read any of them.
    private readonly IReadOnlyList<ForecastMethod> _methods = plan.AdjustsSeries
        ? plan.Methods
        : [.. ForecastMethods.All.Where(ForecastMethods.IsOriginal)];

    private enum Remark
    {
        None,
        New,
        Short,
        Stale,
        Past,
        WithoutKnown,
        WithoutYears,
    }

    /// <summary>The notes that a forecast can have.</summary>
    public static IReadOnlyList<string> Notes { get; } =
    [
        "",
        "The series has no earlier value, so this is the forecast for the average series. The interval is not calibrated for it.",
        "The series has few values, so the forecast and its interval are uncertain.",
        "The series has no recent value, so the interval may be too narrow.",
        "The series has later values already. This forecast does not read them, but the model may have been trained on them.",
        "The history has no values of the known columns, so their effects are those of the average series. A column whose level differs between series, such as a price, loses most of its effect.",
        "The series is too short to show the yearly season that the model found in its training data.",
    ];

    /// <summary>Returns the number of values per row.</summary>
    public static int WidthOf(ForecastPlan plan) =>
        plan.AdjustsSeries
            ? IntervalOf(plan).IsSet + (plan.HasEmpiricalIntervals ? IntervalWidth : 0)
            : PositionOf(ForecastMethod.TreesOnDifferences + 1, plan);

    /// <summary>Returns the position of the lowest forecast.</summary>
    public static int FloorOf(ForecastPlan plan) => PositionOf(ForecastMethod.Arma, plan) + 1;

    /// <summary>Returns the position of the value that is 1 for an intermittent series.</summary>
    public static int IntermittencyOf(ForecastPlan plan) => FloorOf(plan) + 1;

    /// <summary>Returns the position of the block of <see cref="KnownEffects"/>.</summary>
    public static int EffectsOf(ForecastPlan plan) => IntermittencyOf(plan) + 1;

    /// <summary>Returns the positions of the value that is 1 for a row with an empirical interval, and of that interval.</summary>
    public static (int IsSet, int Lower, int Upper, int Surge) IntervalOf(ForecastPlan plan)
    {
        var first = EffectsOf(plan) + KnownEffects.WidthOf(plan);
        return (first, first + 1, first + 2, first + 3);
    }

    /// <summary>Returns the position of a local method's forecast, or of a tree method's anchor.</summary>
    public static int PositionOf(ForecastMethod method, ForecastPlan plan) =>
        FirstForecast
        + (int)method
        + (
            Math.Clamp(method - ForecastMethod.Trees, 0, ForecastMethods.Global.Count)
            * (1 + SeriesWindow.CountFeatures(plan))
        );

    /// <summary>Finds the origin from which a series' value at a time is forecast.</summary>
    /// <exception cref="InvalidInputException">The time lies between two steps or beyond the horizon, or the series' rows are invalid.</exception>
    public ForecastRow Locate(string key, long time)
    {
        var index = _grid.IndexOf(time)
            ?? throw new InvalidInputException(
                $"{_grid.Format(time)} is not a step of the model's series, whose times are {_grid.Describe()} apart, such as {_grid.Format(_grid.Anchor)}."
            );
        var own = FindBefore(key, index);
        if (own is null && (table.Series.Count == 0 || table.Average.First >= index))
            throw new InvalidInputException(
                $"No series has a value before {_grid.Format(time)}, so there is nothing to forecast from."
            );

        var origin = FindOrigin(own ?? table.Average, index, key);
        return new(key, origin, (int)(index - origin));
    }

    /// <summary>Computes the input.</summary>
    /// <param name="folds">Each row's fold, if the input is for a backtest's model.</param>
    public InferenceTensor ToTensor(
        IReadOnlyList<ForecastRow> rows,
        IReadOnlyList<int>? folds = null
    )
    {
        var width = WidthOf(plan);
        var data = new byte[checked(rows.Count * width * sizeof(double))];
        var features = new float[SeriesWindow.CountFeatures(plan)];
        var fitted = folds is null ? plan : plan.ForBacktest();
        var windows = Enumerable
            .Range(0, rows.Count)
            .GroupBy(i => (Own: FindBefore(rows[i].Key, rows[i].Index), rows[i].Origin));
        foreach (var window in windows)
        {
            var (own, origin) = window.Key;
            var series = new AdjustedSeries(fitted, own ?? table.Average, origin);
            foreach (var i in window)
            {
                var values = MemoryMarshal
                    .Cast<byte, double>(data.AsSpan())
                    .Slice(i * width, width);
                Write(rows[i], series, RemarkOn(own, origin, rows[i].Index), values, features);
                if (folds is not null)
                    values[Fold] = folds[i];
            }
        }

        return new InferenceTensor
        {
            Name = plan.HistoryInput(),
            Datatype = "FP64",
            Shape = [rows.Count, width],
            Data = data,
        };
    }

    /// <summary>Returns the grid index after which a series' next steps begin.</summary>
    /// <exception cref="InvalidInputException">The series' rows are invalid.</exception>
    public long LastOf(string key) => Find(key)?.Last ?? table.Last;

    private TimeSeries? Find(string key) =>
        table.Problems.TryGetValue(key, out var problem)
            ? throw new InvalidInputException(problem)
            : table.Series.GetValueOrDefault(key);

    private TimeSeries? FindBefore(string key, long index) =>
        Find(key) is { } found && found.First < index ? found : null;

    private void Write(
        ForecastRow target,
        AdjustedSeries series,
        Remark remark,
        Span<double> row,
        float[] features
    )
    {
        var (_, origin, step) = target;
        var window = series.Window;
        var year = series.YearAt(target.Index);
        row[Step] = step - 1;
        row[Note] = (int)remark;
        row[Spread] = year.Factor * window.Spread(step);
        if (remark is Remark.New || (remark is Remark.Short && row[Spread] == 0))
            row[Spread] += SeriesMath.Mean(table.Deviation.Until(origin).Span)
                is > 0
                    and var between
                ? between
                : 0;

        if (plan.AdjustsSeries)
        {
            row[FloorOf(plan)] = Math.Max(double.MinValue, series.Floor);
            row[IntermittencyOf(plan)] = series.IsIntermittent ? 1 : 0;
            series.Known?.Write(row[EffectsOf(plan)..]);
        }

        if (remark is not Remark.New && series.FindInterval(step) is { } interval)
        {
            var positions = IntervalOf(plan);
            row[positions.IsSet] = 1;
            (row[positions.Lower], row[positions.Upper], row[positions.Surge]) = interval;
        }

        foreach (var method in _methods)
        {
            var block = row[PositionOf(method, plan)..];
            if (!ForecastMethods.Global.Contains(method))
            {
                block[0] = year.Apply(window.Forecast(method, step));
                continue;
            }

            block[0] = year.Apply(window.AnchorOf(method, step));
            block[1] = year.Factor * window.ScaleOf(method);
            window.WriteFeatures(method, step, features);
            for (var i = 0; i < features.Length; i++)
                block[2 + i] = features[i];
        }
    }

    /// <summary>A time that has been observed is forecast as in a backtest: from the end of the series, less whole horizons.</summary>
    private long FindOrigin(TimeSeries series, long index, string key)
    {
        if (index <= series.Last)
            return Math.Max(
                series.First,
                series.Last - ((((series.Last - index) / plan.Horizon) + 1) * plan.Horizon)
            );
        if (index <= series.Last + plan.Horizon)
            return series.Last;

        // A series that ended early may still be forecast for the same times as the others.
        return index <= table.Last + plan.Horizon && index - series.First <= SeriesTable.MaxSteps
            ? index - plan.Horizon
            : throw new InvalidInputException(
                $"{SeriesTable.Describe(key)} ends at {_grid.Format(_grid.TimeOf(series.Last))}, and {_grid.Format(_grid.TimeOf(index))} is {index - series.Last:N0} steps later, but the model's horizon is {plan.Horizon}. Append newer rows to the dataset, or train with a longer horizon. {table.NoteOn(key)}".TrimEnd()
            );
    }

    private Remark RemarkOn(TimeSeries? own, long origin, long index) =>
        own is null ? Remark.New
        : origin - own.First + 1 < Math.Max(2 * plan.Seasons[0], MinHistorySteps) ? Remark.Short
        : origin > own.Last ? Remark.Stale
        : index <= own.Last ? Remark.Past
        : plan.HasYearlySeason
        && own.Values.Length < YearlySeason.MinYears * YearlySeason.CountSteps(_grid)
            ? Remark.WithoutYears
        : plan.Regressors is not null && own.Known.Length == 0 ? Remark.WithoutKnown
        : Remark.None;
}
