using OrleansMl.Core.Training.Metrics.Intervals;

namespace OrleansMl.Core.Training.Metrics;

/// <summary>Scores a number output, a batch at a time. Not thread-safe.</summary>
/// <param name="baseline">The optional baseline to compare with.</param>
/// <param name="share">The target quantile, for quantile regression.</param>
/// <param name="width">The values per row, which are added one after another. Metrics are computed over all values.</param>
public sealed class NumberMetrics(
    OutputBaseline? baseline = null,
    float? share = null,
    int width = 1
) : OutputMetrics
{
    private double _pinballLoss;
    private double _constantPinballLoss;
    private long _covered;
    private long _constantCovered;
    private double _absolute;
    private double _squared;
    private double _mean;
    private double _spread;
    private double _constantAbsolute;
    private double _constantSquared;
    private double _deviance;
    private double _constantDeviance;
    private double _gain;
    private double _gainSpread;

    private double _rowGain;
    private long _values;

    /// <summary>The number of rows.</summary>
    public long Total => _values / width;

    /// <summary>The variance power of the deviance to report; null reports none.</summary>
    public double? VariancePower { get; init; }

    internal NumberPredictions Predictions { get; } = new(share);

    private protected override IPredictedRows Rows => Predictions;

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
        var error = predicted - target;
        Predictions.Add(predicted, target);
        _absolute += Math.Abs(error);
        _squared += error * error;
        if (share is { } part)
        {
            _pinballLoss += PinballLoss(error, part);
            _covered += error >= 0 ? 1 : 0;
        }
        var deviance = DevianceOf(predicted, target);
        _deviance += deviance;

        // Welford's update: the spread around the mean without the cancellation of Σy² − n·mean².
        var position = (int)(_values++ % width);
        var before = target - _mean;
        _mean += before / _values;
        _spread += before * (target - _mean);
        if (baseline is null)
            return;
        var constant =
            (baseline.Means.Count == width ? baseline.Means[position] : baseline.Mean) - target;
        _constantAbsolute += Math.Abs(constant);
        _constantSquared += constant * constant;
        var gain = (constant * constant) - (error * error);
        if (VariancePower is not null)
        {
            gain = DevianceOf(baseline.Mean, target) - deviance;
            _constantDeviance += gain + deviance;
        }
        if (share is { } below)
        {
            gain = PinballLoss(constant, below) - PinballLoss(error, below);
            _constantPinballLoss += PinballLoss(constant, below);
            _constantCovered += constant >= 0 ? 1 : 0;
        }

        // The values of one row are not independent, so rows are the unit of the significance test.
        _rowGain += gain;
        if (position < width - 1)
            return;
        (gain, _rowGain) = (_rowGain / width, 0);
        var beforeGain = gain - _gain;
        _gain += beforeGain / Total;
        _gainSpread += beforeGain * (gain - _gain);
    }

    /// <summary>Computes the pinball loss of an error (prediction minus target).</summary>
    public static double PinballLoss(double error, float share) =>
        error < 0 ? -error * share : error * (1 - share);

    /// <summary>Whether the squared error, pinball loss or deviance is significantly lower than the baseline's.</summary>
    internal bool IsBetterThanBaseline =>
        Total > 1
        && _gain > BaselineInterval.CriticalZ * Math.Sqrt(_gainSpread / (Total - 1) / Total);

    /// <inheritdoc/>
    public override IReadOnlyDictionary<string, double> Compute() =>
        Named(_absolute, _squared, _pinballLoss, _covered, _deviance);

    /// <summary>Computes the baseline's metrics on the same rows; empty if there is no baseline.</summary>
    public IReadOnlyDictionary<string, double> ComputeBaseline() =>
        baseline is null
            ? new Dictionary<string, double>()
            : Named(
                _constantAbsolute,
                _constantSquared,
                _constantPinballLoss,
                _constantCovered,
                _constantDeviance
            );

    /// <summary>Computes the metrics of always predicting the mean of these rows, for a model without a stored baseline.</summary>
    public IReadOnlyDictionary<string, double> ComputeConstant()
    {
        var constant = new NumberMetrics(share: share);
        foreach (var target in Predictions.Targets)
            constant.Add(_mean, target);
        return constant.Compute();
    }

    private double DevianceOf(double predicted, double target) =>
        VariancePower is { } power ? Deviance.Of(predicted, target, power) : 0;

    private Dictionary<string, double> Named(
        double absolute,
        double squared,
        double missed,
        long covered,
        double deviance
    )
    {
        if (Total == 0)
            return [];
        var metrics = new Dictionary<string, double>
        {
            [MetricNames.MeanAbsoluteError] = absolute / _values,
            [MetricNames.RootMeanSquaredError] = Math.Sqrt(squared / _values),
        };
        if (share is not null)
        {
            metrics[MetricNames.Pinball] = missed / _values;
            metrics[MetricNames.Covered] = (double)covered / _values;
        }
        if (VariancePower is { } power)
            metrics[Deviance.NameOf(power)] = deviance / _values;
        if (_spread > 0)
            metrics[MetricNames.R2] = 1 - (squared / _spread);
        return metrics;
    }
}
