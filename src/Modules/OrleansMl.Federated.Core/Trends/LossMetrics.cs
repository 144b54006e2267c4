using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Federated.Core.Trends;

/// <summary>Selects the metrics by which a job's progress is described: one for each output, and lower is better.</summary>
internal static class LossMetrics
{
    public static IReadOnlyList<string> Of(IReadOnlyDictionary<string, double> metrics)
    {
        List<string> names = [.. metrics.Keys.Where(IsLoss).Order(StringComparer.Ordinal)];
        return names.Count == 0 && metrics.ContainsKey(MetricNames.Loss)
            ? [MetricNames.Loss]
            : names;

        // A quantile does not minimize the squared error.
        bool IsLoss(string name) =>
            Is(name, MetricNames.LogLoss)
            || Is(name, MetricNames.Pinball)
            || (
                Is(name, MetricNames.RootMeanSquaredError)
                && !metrics.ContainsKey(
                    name[..^MetricNames.RootMeanSquaredError.Length] + MetricNames.Pinball
                )
            );
    }

    /// <summary>Returns the ratio of two values as that of their losses, so that one threshold suits all metrics.</summary>
    public static double Ratio(string metric, double value, double reference) =>
        Math.Pow(value / reference, Is(metric, MetricNames.RootMeanSquaredError) ? 2 : 1);

    private static bool Is(string name, string metric) =>
        name == metric || name.EndsWith($"_{metric}", StringComparison.Ordinal);
}
