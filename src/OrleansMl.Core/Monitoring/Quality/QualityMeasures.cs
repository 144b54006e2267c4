using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Serving.Traffic;

namespace OrleansMl.Core.Monitoring.Quality;

/// <summary>
/// Computes metrics with 95% confidence intervals: Wilson (1927) for accuracy, the normal approximation for means, and the MSE's interval for
/// RMSE. Calibration error, which is biased upwards in small samples, has no interval.
/// </summary>
public static class QualityMeasures
{
    private const double Z = 1.959963984540054;

    /// <summary>Checks whether a measure is a model-wide quality metric computed from ground truth.</summary>
    public static bool IsQuality(WatchMeasure measure) =>
        measure is >= WatchMeasure.Accuracy and <= WatchMeasure.RootMeanSquareError;

    /// <summary>Computes all metrics that are defined for the counters.</summary>
    public static IReadOnlyList<QualityMetric> Of(QualityCounters counters)
    {
        ArgumentNullException.ThrowIfNull(counters);
        List<QualityMetric> metrics = [];
        if (counters.Classes > 0)
            metrics.Add(Share(counters.Correct, counters.Classes));
        if (counters.Scored > 0)
        {
            metrics.Add(
                Mean(
                    WatchMeasure.LogLoss,
                    SampleSummary.OfSums(counters.Scored, counters.LogLoss, counters.LogLossSquares)
                )
            );
            metrics.Add(
                Mean(
                    WatchMeasure.Brier,
                    SampleSummary.OfSums(counters.Scored, counters.Brier, counters.BrierSquares)
                )
            );
            metrics.Add(
                new QualityMetric
                {
                    Measure = WatchMeasure.CalibrationError,
                    Value =
                        counters.Calibration.Sum(bin => Math.Abs(bin.Correct - bin.Confidence))
                        / counters.Scored,
                }
            );
        }
        if (counters.Count > counters.Classes)
        {
            metrics.Add(Mean(WatchMeasure.MeanAbsoluteError, counters.AbsoluteErrors()));
            var square = Mean(WatchMeasure.RootMeanSquareError, counters.SquaredErrors());
            metrics.Add(
                square with
                {
                    Value = Math.Sqrt(square.Value),
                    Low = Math.Sqrt(square.Low!.Value),
                    High = Math.Sqrt(square.High!.Value),
                }
            );
        }
        return metrics;
    }

    /// <summary>Computes one metric, or returns null if it is undefined.</summary>
    public static double? Of(QualityCounters counters, WatchMeasure measure) =>
        Of(counters).FirstOrDefault(metric => metric.Measure == measure)?.Value;

    private static QualityMetric Share(long right, long count)
    {
        var share = (double)right / count;
        var interval = WilsonInterval.Of(share, count);
        return new QualityMetric
        {
            Measure = WatchMeasure.Accuracy,
            Value = share,
            Low = interval.Low,
            High = interval.High,
        };
    }

    // These losses are never negative.
    private static QualityMetric Mean(WatchMeasure measure, SampleSummary losses)
    {
        var mean = losses.Mean;
        var half = Z * Math.Sqrt(losses.SquaredDeviations) / losses.Count;
        return new QualityMetric
        {
            Measure = measure,
            Value = mean,
            Low = Math.Max(0, mean - half),
            High = mean + half,
        };
    }
}
