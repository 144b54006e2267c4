using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics.Intervals;
using OrleansMl.Core.Training.Tasks.Regression;

namespace OrleansMl.Core.Training.Metrics;

/// <summary>Passes a number output and its baseline to the <see cref="RegressionEvaluator"/>, a batch at a time. Not thread-safe.</summary>
/// <param name="baseline">The optional baseline to compare with.</param>
/// <param name="share">The target quantile, for quantile regression.</param>
/// <param name="width">The values per row, which are added one after another. Metrics are computed over all values.</param>
public sealed class NumberMetrics(
    OutputBaseline? baseline = null,
    float? share = null,
    int width = 1
) : OutputMetrics
{
    private readonly MetricSums _sums = new();
    private readonly MetricSums _baselineSums = new();
    private readonly double[] _predicted = new double[width];
    private readonly double[] _targets = new double[width];
    private readonly double[]? _constant = baseline is null
        ? null
        :
        [
            .. baseline.Means.Count == width
                ? baseline.Means
                : Enumerable.Repeat(baseline.Mean, width),
        ];
    private RatioSums _gains;
    private int _position;

    /// <summary>The number of rows.</summary>
    public long Total => _sums.Rows;

    /// <summary>The variance power of the deviance to report; null reports none.</summary>
    public double? VariancePower { get; init; }

    internal NumberPredictions Predictions { get; } = new(share);

    private protected override IPredictedRows Rows => Predictions;

    private RegressionEvaluator Evaluator => field ??= new(share, VariancePower);

    /// <param name="predictions">One value per row, in the target's original unit.</param>
    public void Add(ReadOnlySpan<float> predictions, ReadOnlySpan<float> targets)
    {
        if (predictions.Length != targets.Length)
            throw new ArgumentException(
                $"expected {targets.Length} predictions (one per target), got {predictions.Length}.",
                nameof(predictions)
            );
        for (var row = 0; row < targets.Length; row++)
            Add(predictions[row], targets[row]);
    }

    /// <summary>Adds one value.</summary>
    public void Add(double predicted, double target)
    {
        Predictions.Add(predicted, target);
        _predicted[_position] = predicted;
        _targets[_position] = target;
        _position = (_position + 1) % width;
        if (_position > 0)
            return;

        var row = Evaluator.Score(_predicted, _targets);
        Evaluator.Add(_sums, row);
        if (_constant is null)
            return;

        var constant = Evaluator.Score(_constant, _targets);
        Evaluator.Add(_baselineSums, constant);
        _gains = _gains.Merge(new(1, Evaluator.Compare(row, constant).Gain, 1));
    }

    /// <summary>Whether the squared error, pinball loss or deviance is significantly lower than the baseline's.</summary>
    internal bool IsBetterThanBaseline =>
        _gains.Estimate() is { Variance: { } variance } gain
        && gain.Value > BaselineInterval.CriticalZ * Math.Sqrt(variance);

    /// <inheritdoc/>
    public override IReadOnlyDictionary<string, double> Compute() => Evaluator.Compute(_sums);

    /// <summary>Computes the baseline's metrics on the same rows; empty if there is no baseline.</summary>
    public IReadOnlyDictionary<string, double> ComputeBaseline() =>
        Evaluator.Compute(_baselineSums);

    /// <summary>Computes the metrics of always predicting the mean of these rows, for a model without a stored baseline.</summary>
    public IReadOnlyDictionary<string, double> ComputeConstant()
    {
        var constant = new NumberMetrics(share: share);
        var mean = _sums[RegressionEvaluator.TargetMean].Numerator / Total;
        foreach (var target in Predictions.Targets)
            constant.Add(mean, target);
        return constant.Compute();
    }
}
