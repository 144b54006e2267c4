using System.Runtime.InteropServices;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Core.Training.Tasks.Forecasts;

/// <summary>
/// Computes the input that a forecast's graph takes in place of a row's history. A row has the step, the note and the spread, then the
/// forecasts of the local methods, and then each tree method's anchor, scale and features. Not thread-safe.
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

    private readonly TimeGrid _grid = plan.Grid!;
    private readonly Dictionary<(string Key, long Origin), SeriesWindow> _windows = [];

    private enum Remark
    {
        None,
        New,
        Short,
        Stale,
        Past,
    }

    /// <summary>The notes that a forecast can have.</summary>
    public static IReadOnlyList<string> Notes { get; } =
    [
        "",
        "The series has no earlier value, so this is the forecast for the average series. The interval is not calibrated for it.",
        "The series has few values, so the forecast and its interval are uncertain.",
        "The series has no recent value, so the interval may be too narrow.",
        "The series has later values already. This forecast does not read them, but the model may have been trained on them.",
    ];

    /// <summary>Returns the number of values per row.</summary>
    public static int WidthOf(ForecastPlan plan) =>
        PositionOf(ForecastMethod.TreesOnDifferences + 1, plan);

    /// <summary>Returns the position of a local method's forecast, or of a tree method's anchor.</summary>
    public static int PositionOf(ForecastMethod method, ForecastPlan plan) =>
        FirstForecast
        + (int)method
        + (Math.Max(0, method - ForecastMethod.Trees) * (1 + SeriesWindow.CountFeatures(plan)));

    /// <summary>Finds the origin from which a series' value at a time is forecast.</summary>
    /// <exception cref="InvalidInputException">The time lies between two steps or beyond the horizon, or the series' rows are invalid.</exception>
    public ForecastRow Locate(string key, long time)
    {
        var index =
            _grid.IndexOf(time)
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
        foreach (var (i, row) in rows.Index())
        {
            var values = MemoryMarshal.Cast<byte, double>(data.AsSpan()).Slice(i * width, width);
            Write(row, values, features);
            if (folds is not null)
                values[Fold] = folds[i];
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

    private void Write(ForecastRow target, Span<double> row, float[] features)
    {
        var (key, origin, step) = target;
        var own = FindBefore(key, target.Index);
        var series = own ?? table.Average;
        ref var window = ref CollectionsMarshal.GetValueRefOrAddDefault(
            _windows,
            (own is null ? "\0" : key, origin),
            out _
        );
        window ??= new SeriesWindow(plan, series.Until(origin), origin);

        var remark = RemarkOn(own, origin, target.Index);
        (row[Step], row[Note], row[Spread]) = (step - 1, (int)remark, window.Spread(step));
        if (remark is Remark.New || (remark is Remark.Short && row[Spread] == 0))
            row[Spread] += SeriesMath.Mean(table.Deviation.Until(origin).Span)
                is > 0
                    and var between
                ? between
                : 0;

        foreach (var method in ForecastMethods.Local)
            row[PositionOf(method, plan)] = window.Forecast(method, step);
        foreach (var method in ForecastMethods.Global)
        {
            var block = row[PositionOf(method, plan)..];
            (block[0], block[1]) = (window.AnchorOf(method, step), window.ScaleOf(method));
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
        : origin - own.First + 1 < Math.Max(2 * plan.Seasons[0], 8) ? Remark.Short
        : origin > own.Last ? Remark.Stale
        : index <= own.Last ? Remark.Past
        : Remark.None;
}
