using OrleansMl.Core.Training.Metrics;
using OrleansMl.Updates.Numbers;
using static OrleansMl.Updates.Measurements.MeasurementLayout;

namespace OrleansMl.Federated.Core.Measurements;

/// <summary>
/// Estimates how far a model's metrics could be from those of all devices. It perturbs the sums by their sampling error and their privacy
/// noise, and computes the metrics again (a parametric bootstrap).
/// </summary>
internal sealed class MetricUncertainty(MeasuredSums sums, MeasuredModel model)
{
    private const int Replicates = 400;
    private const double MarginQuantile = 0.96;

    private SplitMix64 _random = new(1);

    private double Count => Math.Max(1, sums.Examples);

    /// <summary>
    /// The factor by which the variance exceeds that of independent examples, because those of one device resemble each other (Kish's
    /// design effect). It is measured for the score, and applied to all metrics.
    /// </summary>
    public double DesignEffect
    {
        get
        {
            var values = sums.Values;

            // Small errors are rounded away when they are squared. Nothing then shows that a device's examples differ.
            if (IsRoundedAway(model.At + ScoreSquared))
                return sums.Examples > 0 ? sums.ExamplesPerDevice : 1;

            var mean = sums.Values[model.At + Score] / Count;
            var byDevice =
                (
                    values[model.At + ScoreSquared]
                    - (2 * mean * values[model.At + ScoreByExamples])
                    + (mean * mean * values[ExamplesSquared])
                )
                / ProductScale(sums.Plan.MaxExamples)
                * sums.Devices
                / Math.Max(1, sums.Devices - 1);
            var effect = byDevice / ScoreVariance;
            return double.IsFinite(effect) ? Math.Clamp(effect, 1, sums.Plan.MaxExamples) : 1;
        }
    }

    /// <summary>The variance of the score's sum over independent examples. A correct class scores 1, and an error's square is its loss.</summary>
    private double ScoreVariance =>
        VarianceOf(model.At + Score, model.At + (model.Classes > 0 ? Score : Loss));

    /// <summary>The variance of the loss's sum over independent examples. If the squared losses are rounded away, the errors count as normal.</summary>
    private double LossVariance =>
        Math.Max(
            VarianceOf(model.At + Loss, model.At + LossSquares),
            IsRoundedAway(model.At + LossSquares)
                ? NormalVarianceOf(sums.Values[model.At + Loss])
                : 0
        );

    /// <summary>The variance of the sum of a number's squared deviations. Devices send no fourth powers, so the errors' tail stands in.</summary>
    private double TargetSquaresVariance
    {
        get
        {
            var moments = model.At + Outcomes + 1;
            var squares = VarianceOf(moments, moments + 1);
            var tail = LossVariance / NormalVarianceOf(sums.Values[model.At + Loss]);
            var estimate =
                NormalVarianceOf(squares) * (double.IsFinite(tail) ? Math.Max(1, tail) : 1);

            // The scaled squares are at most 1, so their sum bounds the variance.
            return Math.Min(estimate, Math.Max(0, sums.Values[moments + 1]));
        }
    }

    /// <summary>Returns the half-width of each metric's 95% interval.</summary>
    public double[] FindMargins()
    {
        var metrics = model.Compute(sums.Values);
        var effect = DesignEffect;
        var replicates = Enumerable
            .Range(0, Replicates)
            .Select(_ => model.Compute(Perturb(effect)))
            .ToList();
        double[] margins =
        [
            .. metrics.Select(
                (value, i) =>
                    replicates
                        .Select(each =>
                            Math.Abs(each[i] - value) is var distance && double.IsNaN(distance)
                                ? double.PositiveInfinity
                                : distance
                        )
                        .Order()
                        .ElementAt((int)(MarginQuantile * Replicates))
            ),
        ];

        // Bins that are twice as wide have about four times the error.
        if (model.Classes == 2)
            margins[^1] +=
                Math.Abs(metrics[^1] - model.RocAuc(sums.Values, binsPerStep: 2).Area) / 2;
        return margins;
    }

    private double[] Perturb(double effect)
    {
        double[] values = [.. sums.Values];
        values[Examples] += Draw(0);
        values[model.At + Score] += Draw(effect * ScoreVariance);
        values[model.At + Loss] += Draw(effect * LossVariance);

        var outcomes = model.At + Outcomes;
        if (model.Classes == 0)
        {
            values[outcomes + 1] += Draw(0);
            values[outcomes + 2] += Draw(effect * TargetSquaresVariance);
            return values;
        }

        for (var i = outcomes; i < model.At + LengthOf(model.Scoring); i++)
            values[i] += Draw(effect * Math.Max(0, sums.Values[i]));
        return values;
    }

    private bool IsRoundedAway(int sum) =>
        sums.Noise == 0 && sums.Values[sum] < sums.Devices * sums.Resolution;

    /// <summary>Is at least that of one example, so that a perfect score on few examples still has an interval.</summary>
    private double VarianceOf(int sum, int squares) =>
        Math.Max(
            model.Classes > 0 && sum == squares ? 1 : 0,
            sums.Values[squares] - (sums.Values[sum] * sums.Values[sum] / Count)
        );

    /// <summary>Returns the variance of a sum of the squares of normal values.</summary>
    private double NormalVarianceOf(double squares) => 2 * squares * squares / Count;

    private double Draw(double samplingVariance)
    {
        var variance = samplingVariance + (sums.Noise * sums.Noise);
        return variance == 0
            ? 0
            : Math.Sqrt(-2 * variance * Math.Log(1 - _random.NextDouble()))
                * double.CosPi(2 * _random.NextDouble());
    }
}
