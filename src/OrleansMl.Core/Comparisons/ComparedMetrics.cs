using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Tasks;
using OrleansMl.Core.Training.Tasks.Classification;

namespace OrleansMl.Core.Comparisons;

/// <summary>
/// Translates between the metric names of training, which all code uses, and those of a <see cref="SliceScore"/>. The two differ only for
/// classifiers and regressions.
/// </summary>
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

    /// <summary>Returns a comparison's metrics under the names of training.</summary>
    public static IReadOnlyDictionary<string, double> FromWire(
        IReadOnlyDictionary<string, double> metrics
    ) => metrics.ToDictionary(metric => FromWire(metric.Key), metric => metric.Value);

    /// <summary>Returns the metric that a slice's gain refers to; null if the slice names none.</summary>
    internal static MetricInfo? FindDeciding(SliceScore slice) =>
        CommonMetrics
            .All.Concat(TaskRegistry.OwnMetrics)
            .FirstOrDefault(metric => ToWire(metric.Name) == slice.DecidingMetric);

    internal static string ToWire(string metric) => Names.GetValueOrDefault(metric, metric);

    internal static Dictionary<string, double> ToWire(
        IEnumerable<KeyValuePair<string, double>> metrics
    ) => metrics.ToDictionary(metric => ToWire(metric.Key), metric => metric.Value);

    private static string FromWire(string metric) =>
        Names.FirstOrDefault(name => name.Value == metric).Key ?? metric;
}
