using OrleansMl.Contracts;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Core.Training.Tasks.Forecasts;

/// <summary>Scores a backtest's combined forecasts and intervals.</summary>
public sealed class BacktestScores
{
    private readonly ForecastEvaluator _evaluator = new(output: "") { SumsSteps = false };
    private readonly WindowScales _scales;
    private readonly Backtest _backtest;
    private readonly Backtest.Point[] _points;
    private readonly double[] _forecasts;
    private readonly (double Lower, double Upper)[] _intervals;

    /// <summary>Combines the methods' forecasts.</summary>
    /// <param name="combinationOf">Returns the combination that scores the origins of a fold.</param>
    public BacktestScores(
        Backtest backtest,
        SeriesTable table,
        Func<int, Combination> combinationOf
    )
    {
        _backtest = backtest;
        _points = backtest.Points;
        _scales = new(table.Grid, table);
        _forecasts = new double[_points.Length];
        _intervals = new (double, double)[_points.Length];
        foreach (var (i, point) in _points.Index())
        {
            var blend = combinationOf(backtest.Origins[point.Origin].Fold)
                .For(point.IsIntermittent);
            _forecasts[i] = backtest.Combine(blend, i);
            var lower = _forecasts[i] + (point.Spread * blend.Lower[point.Step - 1]);
            var upper = _forecasts[i] + (point.Spread * blend.Upper[point.Step - 1]);
            _intervals[i] = point.Empirical?.EndsOf(_forecasts[i], upper)
                ?? (Math.Max(point.Floor, lower), upper);
        }
    }

    /// <summary>Returns the MASE of one method alone; null if it has no forecasts.</summary>
    public double? MaseOf(ForecastMethod method) =>
        _evaluator
            .Estimate(
                new UnitScores(_evaluator, Score(_backtest.Forecasts[(int)method])).Sums,
                ForecastTask.Mase.Name
            )
            ?.Value;

    /// <summary>Returns the metrics beside the baseline's, overall and per step.</summary>
    /// <param name="output">The output's name.</param>
    public Evaluation ToEvaluation(string split, string output)
    {
        var combined = _forecasts.Select(
            (forecast, i) =>
                Score(
                    i,
                    new()
                    {
                        Number = forecast,
                        Lower = _intervals[i].Lower,
                        Upper = _intervals[i].Upper,
                    }
                )
        );
        return new ForecastEvaluator(output).ToEvaluation(
            split,
            combined,
            Score(_backtest.Baseline)
        );
    }

    /// <summary>Returns a warning if the intervals' coverage is far from the nominal one, or could not be validated.</summary>
    /// <param name="evaluation">The result of <see cref="ToEvaluation"/>.</param>
    public TrainingWarning? FindWarning(ForecastPlan plan, Evaluation evaluation)
    {
        var covered = evaluation.Metrics[ForecastTask.Coverage.Name];

        // An interval that ends at 0 or at a small count covers all values that equal it.
        var coversTies =
            covered > plan.Interval && Array.Exists(_points, point => point.Empirical is not null);
        var message =
            evaluation.Split != "test"
            && _backtest.Origins.DistinctBy(origin => origin.Fold).Count() < 2
                ? "There is only one backtest window, which both chose and scored the weights and the intervals, so the scores and the coverage are too optimistic. Add history, or shorten the horizon."
            : !coversTies && CoverageCheck.IsFarOff(covered, plan.Interval, evaluation.Examples)
                ? $"The {100 * plan.Interval:0.#}% intervals cover {100 * covered:0.#}% of the {evaluation.Examples:N0} {evaluation.Split} values. The size of the errors changes over time, or many values are equal."
            : null;
        return message is null
            ? null
            : new()
            {
                Code = TrainingWarningCodes.Coverage,
                Column = plan.Target,
                Message = message,
            };
    }

    /// <summary>Returns each series' latest window.</summary>
    public IEnumerable<(string Key, IReadOnlyList<BacktestPoint> Points)> LatestWindows() =>
        Enumerable
            .Range(0, _points.Length)
            .GroupBy(i => _points[i].Origin)
            .Select(points => (Origin: _backtest.Origins[points.Key], Points: points))
            .DistinctBy(window => window.Origin.Series.Key)
            .Select(window => (window.Origin.Series.Key, ToPoints(window.Origin, window.Points)));

    private IReadOnlyList<BacktestPoint> ToPoints(ForecastOrigin origin, IEnumerable<int> points) =>
        [
            .. points.Select(i => new BacktestPoint(
                origin.Series.First + origin.Position + _points[i].Step,
                _forecasts[i]
            )),
        ];

    private IEnumerable<ScoredRow> Score(double[] forecasts) =>
        forecasts.Select((forecast, i) => Score(i, new() { Number = forecast }));

    private ScoredRow Score(int position, PredictedValue forecast)
    {
        var point = _points[position];
        var origin = _backtest.Origins[point.Origin];
        var row = new ForecastRow(
            origin.Series.Key,
            origin.Series.First + origin.Position,
            point.Step
        );
        return _evaluator.Score(_scales.AddTo(forecast, row), new(Label: null, point.Actual))
            ?? throw new InvalidInputException(
                $"{SeriesTable.Describe(row.Key)} cannot be scored: the value {point.Actual:G3} has the forecast {forecast.Number:G3}. Remove extreme values, or use a larger unit."
            );
    }
}
