using OrleansMl.Contracts.Models;
using OrleansMl.Core.Numerics;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Core.Comparisons;

/// <summary>The confidence and the tolerance with which <c>if: no_regression</c> rejects a version.</summary>
/// <param name="Tolerance">The fraction by which the loss may rise.</param>
/// <param name="MinLogLossChange">On classes that are easy to separate, a large relative change of the log loss has no consequence.</param>
internal sealed record RegressionLimit(double Confidence, double Tolerance, double MinLogLossChange)
{
    /// <summary>The rows from which an update's scores are taken at face value.</summary>
    public const int ManyRows = 500;

    private const int FewRows = 100;
    private const double FarWorseMae = 3;

    /// <summary>The limit of a full retraining. Its rejection leaves the new rows unlearned, so it needs significant evidence.</summary>
    public static RegressionLimit OfRetraining { get; } =
        new(LossComparison.Significant, Tolerance: 0.02, MinLogLossChange: 0.01);

    /// <summary>
    /// Returns the limit of an update. A false rejection costs little, because the next update includes this one's rows. A significance
    /// test, however, would miss about half of the classifiers that are 10% worse on <see cref="ManyRows"/> rows.
    /// </summary>
    public static RegressionLimit OfUpdate(long rows)
    {
        var progress = Math.Clamp((rows - FewRows) / (double)(ManyRows - FewRows), 0, 1);
        return new(
            double.Lerp(LossComparison.Significant, LossComparison.FaceValue, progress),
            Tolerance: 0.01,
            MinLogLossChange: 0.001
        );
    }

    /// <summary>
    /// Checks whether a regression's typical error is several times the reference's. A few huge errors make the variance of the squared
    /// errors so large that no test finds them significant.
    /// </summary>
    public static bool IsFarWorse(SliceScore slice) =>
        ComparedMetrics.FindDeciding(slice) == CommonMetrics.Rmse
        && slice.Gain < 0
        && CommonMetrics.Mae.LossIn(ComparedMetrics.FromWire(slice.Metrics))
            > FarWorseMae * CommonMetrics.Mae.LossIn(ComparedMetrics.FromWire(slice.Against));

    /// <summary>Checks whether a comparison, in the unit of its metric, shows a regression from the reference's loss.</summary>
    public bool IsExceeded(LossComparison comparison, MetricInfo metric, double referenceLoss) =>
        comparison.IsWorse(
            Confidence,
            Math.Max(
                Tolerance * Math.Abs(referenceLoss),
                metric == CommonMetrics.LogLoss ? MinLogLossChange : 0
            )
        );
}
