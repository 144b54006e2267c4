using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Tasks.Forecasts;

namespace OrleansMl.Core.Comparisons.Forecasts;

/// <summary>Scores any version's forecasts of some rows against the same values, on the same scale. Not thread-safe.</summary>
/// <param name="reference">The version whose reading of the dataset counts.</param>
internal sealed class WindowTruth(ForecastSide reference, IReadOnlyList<ForecastRow> rows)
{
    private readonly WindowScales _scales = new(reference.Table.Grid, reference.Table);

    public ForecastEvaluator Evaluator { get; } =
        new(reference.Version.Signature.Outputs[0].Name)
        {
            SumsSteps = false,
            IsIntermittent = AreMostIntermittent(reference.Table),
        };

    /// <summary>Returns each row's score; null where it has no finite forecast.</summary>
    public ScoredRow?[] Score(IEnumerable<PredictedValue?> forecasts) =>
        [.. forecasts.Zip(rows, Score)];

    /// <summary>Scores the seasonal naive forecast.</summary>
    public ScoredRow?[] ScoreBaseline() =>
        Score(
            from window in rows.GroupBy(row => (Series: row.Key, row.Origin))
            let history = reference.Table.Series[window.Key.Series].Until(window.Key.Origin)
            let known = new SeriesWindow(reference.Plan, history, window.Key.Origin)
            from row in window
            select new PredictedValue
            {
                Number = known.Forecast(ForecastMethod.SeasonalNaive, row.Step),
            }
        );

    /// <summary>Returns the variance of some rows' true values.</summary>
    public double VarianceOf(int[] positions)
    {
        // Subtracting the first value gives a constant series exactly 0.
        var first = ActualOf(rows[positions[0]]);
        var values = Array.ConvertAll(positions, position => ActualOf(rows[position]) - first);
        var mean = values.Average();
        return values.Average(value => (value - mean) * (value - mean));
    }

    private static bool AreMostIntermittent(SeriesTable table) =>
        2 * table.Series.Values.Count(series => SeriesMath.IsIntermittent(series.Values))
        > table.Series.Count;

    private double ActualOf(ForecastRow row)
    {
        var series = reference.Table.Series[row.Key];
        return series.Values[row.Index - series.First];
    }

    private ScoredRow? Score(PredictedValue? forecast, ForecastRow row) =>
        forecast is null
            ? null
            : Evaluator.Score(_scales.AddTo(forecast, row), new(Label: null, ActualOf(row)));
}
