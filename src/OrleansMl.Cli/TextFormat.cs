using System.Globalization;
using OrleansMl.Core.Training.Tasks;

namespace OrleansMl.Cli;

/// <summary>Formats values for display.</summary>
internal static class TextFormat
{
    public static string Time(DateTimeOffset? time) =>
        time is { } t
            ? t.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss'Z'", CultureInfo.InvariantCulture)
            : "";

    public static string Number(double value) =>
        value.ToString("0.####", CultureInfo.InvariantCulture);

    public static string Count(long value) => value.ToString("N0", CultureInfo.InvariantCulture);

    /// <summary><c>accuracy 0.9123, loss 0.2511</c>: the best known metrics first.</summary>
    public static string Metrics(IReadOnlyDictionary<string, double> metrics, int max = 4) =>
        string.Join(
            ", ",
            OrderMetrics(metrics.Keys).Take(max).Select(name => $"{name} {Number(metrics[name])}")
        );

    /// <summary>Orders metric names, the best known first.</summary>
    public static IEnumerable<string> OrderMetrics(IEnumerable<string> names) =>
        names.OrderBy(Rank).ThenBy(name => name, StringComparer.Ordinal);

    private static int Rank(string metric) =>
        metric switch
        {
            "poisson_deviance" or "tweedie_deviance" or "accuracy" => 0,
            "roc_auc" => 1,
            "pr_auc" => 2,
            "log_loss" => 3,
            "rmse" => 4,
            "r2" => 5,
            "precision" => 6,
            "recall" => 7,
            "f1" => 8,
            "macro_f1" => 9,
            "mae" => 10,
            "loss" => 11,
            _ when TaskRegistry.Headlines.Contains(metric) => -1,
            _ => TaskRegistry.OwnMetrics.Any(own => own.Name == metric) ? 1 : 12,
        };
}
