using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Training.Metrics.Intervals;
using OrleansMl.Core.Training.Tasks.Regression;

namespace OrleansMl.Core.Training.Metrics;

/// <summary>A regressor's predictions row by row. Not thread-safe.</summary>
/// <param name="quantile">The quantile that is predicted; null for the mean.</param>
internal sealed class NumberPredictions(float? quantile) : IPredictedRows
{
    /// <summary>128 MiB. Beyond it all rows are dropped, and intervals are left out.</summary>
    private const int MaxRows = 8 * 1024 * 1024;

    private const int QuantileCount = 50;

    /// <summary>Predictions closer than this fraction of their range differ by rounding only.</summary>
    private const double Rounding = 1e-5;

    private readonly List<(double Predicted, double Target)> _rows = [];
    private bool _isDropped;

    /// <inheritdoc/>
    public int Count => _rows.Count;

    /// <summary>The true values.</summary>
    public IEnumerable<double> Targets => _rows.Select(row => row.Target);

    /// <summary>The mean prediction; null without rows, or when it is not finite.</summary>
    public double? Mean =>
        Count > 0 && _rows.Average(row => row.Predicted) is var mean && double.IsFinite(mean)
            ? mean
            : null;

    public void Add(double predicted, double target)
    {
        _isDropped |= Count == MaxRows;
        if (_isDropped)
            _rows.Clear();
        else
            _rows.Add((predicted, target));
    }

    /// <summary>
    /// Returns points of the predictions' cumulative distribution. Each point lies halfway between two distinct predictions: trees predict few
    /// distinct values, and the serving engine rounds them differently, which would move a whole bin across a point that lay on a value.
    /// </summary>
    public IReadOnlyList<QuantilePoint> Quantiles()
    {
        double[] sorted = [.. _rows.Select(row => row.Predicted).Where(double.IsFinite)];
        if (sorted.Length == 0)
            return [];

        Array.Sort(sorted);
        var range = sorted[^1] - sorted[0];
        var margin = Rounding * (range > 0 ? range : Math.Max(1, Math.Abs(sorted[0])));
        List<QuantilePoint> points = [new() { Value = sorted[0] - margin, Rank = 0 }];
        for (var rank = 1; rank < sorted.Length; rank++)
        {
            var isDue = (rank - points[^1].Rank) * QuantileCount >= sorted.Length;
            if (isDue && sorted[rank] - sorted[rank - 1] > margin)
                points.Add(new() { Value = (sorted[rank - 1] + sorted[rank]) / 2, Rank = rank });
        }
        points.Add(new() { Value = sorted[^1] + margin, Rank = sorted.Length });
        return points;
    }

    /// <inheritdoc/>
    public IEnumerable<LinearizedMetric> Linearize(int[] rows)
    {
        yield return Mean(MetricNames.MeanAbsoluteError, Math.Abs);
        if (quantile is { } level)
            yield return Mean(MetricNames.Pinball, error =>
                RegressionEvaluator.PinballLoss(error, level)
            );

        var squared = Mean(MetricNames.RootMeanSquaredError, error => error * error);
        var root = Math.Sqrt(squared.Value);
        yield return squared with
        {
            Value = root,
            Influence = Array.ConvertAll(squared.Influence, x => root > 0 ? x / (2 * root) : 0),
        };

        var mean = rows.Average(row => _rows[row].Target);
        var unexplained = LinearizedMetric.Ratio(
            MetricNames.R2,
            rows,
            row => Math.Pow(Error(row), 2),
            row => Math.Pow(_rows[row].Target - mean, 2)
        );
        if (unexplained is not null)
            yield return new LinearizedMetric(
                MetricNames.R2,
                1 - unexplained.Value,
                Array.ConvertAll(unexplained.Influence, x => -x)
            );

        double Error(int row) => _rows[row].Predicted - _rows[row].Target;

        LinearizedMetric Mean(string name, Func<double, double> loss) =>
            LinearizedMetric.Mean(name, Array.ConvertAll(rows, row => loss(Error(row))));
    }
}
