using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Metrics.Intervals;

namespace OrleansMl.Core.Training.Tasks.Forecasts;

/// <summary>Scores a backtest's combined forecasts and intervals.</summary>
public sealed class BacktestScores
{
    private readonly Backtest _backtest;
    private readonly Backtest.Point[] _points;
    private readonly double[] _forecasts;
    private readonly (double Lower, double Upper)[] _intervals;

    /// <summary>Combines the methods' forecasts.</summary>
    /// <param name="combinationOf">Returns the combination that scores the origins of a fold.</param>
    public BacktestScores(Backtest backtest, Func<int, Combination> combinationOf)
    {
        (_backtest, _points) = (backtest, backtest.Points);
        _forecasts = new double[_points.Length];
        _intervals = new (double, double)[_points.Length];
        foreach (var (i, point) in _points.Index())
        {
            var combination = combinationOf(backtest.Origins[point.Origin].Fold);
            _forecasts[i] = combination.Combine(backtest.Forecasts, i);
            _intervals[i] = combination.IntervalOf(_forecasts[i], point.Spread, point.Step);
        }
    }

    private double[] Baseline => _backtest.Forecasts[(int)ForecastMethod.SeasonalNaive];

    /// <summary>Returns the MASE of one method alone; null if it has no forecasts.</summary>
    public double? MaseOf(ForecastMethod method) =>
        _backtest.Forecasts[(int)method] is [_, ..] forecasts
            ? Mase(forecasts, Enumerable.Range(0, _points.Length))
            : null;

    /// <summary>Returns the metrics beside the baseline's, overall and per step.</summary>
    /// <param name="output">The output's name.</param>
    public Evaluation ToEvaluation(string split, string output)
    {
        var all = Enumerable.Range(0, _points.Length);
        var evaluation = new Evaluation
        {
            Split = split,
            Examples = _points.Length,
            Metrics = new Dictionary<string, double>(ErrorsOf(_forecasts))
            {
                [ForecastTask.Coverage.Name] = Coverage(all),
            },
            Baseline = ErrorsOf(Baseline),
            Steps =
            [
                .. all.GroupBy(i => _points[i].Step)
                    .OrderBy(step => step.Key)
                    .Select(step => new StepScore
                    {
                        Step = step.Key,
                        Mase = Mase(_forecasts, step),
                        BaselineMase = Mase(Baseline, step),
                        Coverage = Coverage(step),
                    }),
            ],
        };

        // The errors of one window depend on each other.
        var windows = all.Where(i => _points[i].Scale > 0).GroupBy(i => _points[i].Origin).ToList();
        var own = windows.ConvertAll(window => Mase(_forecasts, window)!.Value);
        var gains = windows
            .Zip(own, (window, mase) => Mase(Baseline, window)!.Value - mase)
            .ToList();
        if (Variance.OfMean(own) is not { Margin: var margin })
            return evaluation;

        var score = evaluation.Metrics[ForecastTask.Mase.Name];
        return evaluation with
        {
            BeatsBaseline = new Dictionary<string, bool>
            {
                [output] = gains.Average() > Variance.OfMean(gains)?.Margin,
            },
            ConfidenceIntervals = new Dictionary<string, ConfidenceInterval>
            {
                [ForecastTask.Mase.Name] = new()
                {
                    Low = Math.Max(0, score - margin),
                    High = score + margin,
                },
            },
            IntervalMethod = "treat the windows of all series as independent",
        };
    }

    /// <summary>Returns a warning if the intervals' coverage is far from the nominal one, or could not be validated.</summary>
    /// <param name="evaluation">The result of <see cref="ToEvaluation"/>.</param>
    public TrainingWarning? FindWarning(ForecastPlan plan, Evaluation evaluation)
    {
        var covered = evaluation.Metrics[ForecastTask.Coverage.Name];
        var message =
            evaluation.Split != "test"
            && _backtest.Origins.DistinctBy(origin => origin.Fold).Count() < 2
                ? "There is only one backtest window, which both chose and scored the weights and the intervals, so the scores and the coverage are too optimistic. Add history, or shorten the horizon."
            : CoverageCheck.IsFarOff(covered, plan.Interval, evaluation.Examples)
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

    private Dictionary<string, double> ErrorsOf(double[] forecasts)
    {
        var errors = _points.Zip(forecasts, (point, forecast) => forecast - point.Actual);
        Dictionary<string, double> metrics = new()
        {
            [MetricNames.MeanAbsoluteError] = errors.Average(Math.Abs),
            [MetricNames.RootMeanSquaredError] = Math.Sqrt(errors.Average(error => error * error)),
        };
        if (Mase(forecasts, Enumerable.Range(0, _points.Length)) is { } mase)
            metrics[ForecastTask.Mase.Name] = mase;
        return metrics;
    }

    private double? Mase(double[] forecasts, IEnumerable<int> points) =>
        points
            .Where(i => _points[i].Scale > 0)
            .Average(i => (double?)Math.Abs(forecasts[i] - _points[i].Actual) / _points[i].Scale);

    private double Coverage(IEnumerable<int> points) =>
        points.Average(i =>
            _points[i].Actual >= _intervals[i].Lower && _points[i].Actual <= _intervals[i].Upper
                ? 1
                : 0
        );
}
