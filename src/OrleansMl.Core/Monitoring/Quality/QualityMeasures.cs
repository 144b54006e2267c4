using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Serving.Traffic;

namespace OrleansMl.Core.Monitoring.Quality;

/// <summary>
/// Measures of tallies with confidence intervals of 95 %: of accuracy by Wilson (1927), of means by the normal approximation, of the root mean
/// square error by that of the mean square. The calibration error, which is biased upwards by few outcomes, has none.
/// </summary>
public static class QualityMeasures
{
    private const double Z = 1.959963984540054;

    /// <summary>Whether a measure is one of quality: it is of the whole model and comes from outcomes.</summary>
    public static bool IsQuality(WatchMeasure measure) =>
        measure is >= WatchMeasure.Accuracy and <= WatchMeasure.RootMeanSquareError;

    /// <summary>The measures that are defined.</summary>
    public static IReadOnlyList<QualityMetric> Of(QualityCounters tally)
    {
        ArgumentNullException.ThrowIfNull(tally);
        List<QualityMetric> metrics = [];
        if (tally.Classes > 0)
            metrics.Add(Share(tally.Correct, tally.Classes));
        if (tally.Scored > 0)
        {
            metrics.Add(
                Mean(
                    WatchMeasure.LogLoss,
                    SampleSummary.OfSums(tally.Scored, tally.LogLoss, tally.LogLossSquares)
                )
            );
            metrics.Add(
                Mean(
                    WatchMeasure.Brier,
                    SampleSummary.OfSums(tally.Scored, tally.Brier, tally.BrierSquares)
                )
            );
            metrics.Add(
                new QualityMetric
                {
                    Measure = WatchMeasure.CalibrationError,
                    Value =
                        tally.Calibration.Sum(bin => Math.Abs(bin.Correct - bin.Confidence))
                        / tally.Scored,
                }
            );
        }
        if (tally.Count > tally.Classes)
        {
            metrics.Add(Mean(WatchMeasure.MeanAbsoluteError, tally.AbsoluteErrors()));
            var square = Mean(WatchMeasure.RootMeanSquareError, tally.SquaredErrors());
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

    /// <summary>One measure, or null where it is not defined.</summary>
    public static double? Of(QualityCounters tally, WatchMeasure measure) =>
        Of(tally).FirstOrDefault(metric => metric.Measure == measure)?.Value;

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

    // None of these is below 0.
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
