using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Tasks.Classification;

namespace OrleansMl.Core.Comparisons;

/// <summary>The names under which comparisons of classifiers and regressions report metrics. Named tasks keep the names of training.</summary>
public static class ComparedMetrics
{
    private static readonly Dictionary<string, string> Names = new()
    {
        [MetricNames.LogLoss] = "logLoss",
        [ClassificationEvaluator.CalibrationError] = "calibrationError",
        [MetricNames.RocAuc] = "rocAuc",
        [MetricNames.PrAuc] = "prAuc",
        [MetricNames.MeanAbsoluteError] = "meanAbsoluteError",
        [MetricNames.RootMeanSquaredError] = "rootMeanSquareError",
    };

    /// <summary>Returns the name that training and promotion rules have for a comparison's metric.</summary>
    public static string ToTrainingName(string metric) =>
        Names.FirstOrDefault(name => name.Value == metric).Key ?? metric;

    internal static Dictionary<string, double> Rename(
        IEnumerable<KeyValuePair<string, double>> metrics
    ) =>
        metrics.ToDictionary(
            metric => Names.GetValueOrDefault(metric.Key, metric.Key),
            metric => metric.Value
        );
}
