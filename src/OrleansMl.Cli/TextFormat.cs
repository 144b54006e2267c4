using System.Globalization;
using OrleansMl.Core.Training.Tasks;

namespace OrleansMl.Cli;

/// <summary>Formats values for display.</summary>
internal static class TextFormat
{
    private static readonly string[] Units = ["B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB"];

    public static string Bytes(long bytes)
    {
        var value = (double)bytes;
        var unit = 0;
        while (value >= 1024 && unit < Units.Length - 1)
        {
            value /= 1024;
            unit++;
        }
        return unit == 0 ? $"{bytes} B" : $"{value:0.0} {Units[unit]}";
    }

    public static string Time(DateTimeOffset? time) =>
        time is { } t
            ? t.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss'Z'", CultureInfo.InvariantCulture)
            : "";

    /// <summary><c>8.3 s</c>, <c>1:37</c>, <c>2:05:09</c> or <c>1 d 2:05:09</c>.</summary>
    public static string Seconds(double seconds)
    {
        // Show values that would round to 60.0 s as a minute.
        if (seconds < 59.95)
            return string.Create(CultureInfo.InvariantCulture, $"{seconds:0.0} s");
        var time = TimeSpan.FromSeconds(Math.Round(seconds));
        var format =
            time.Days > 0 ? @"d\ \d\ h\:mm\:ss"
            : time.Hours > 0 ? @"h\:mm\:ss"
            : @"m\:ss";
        return time.ToString(format, CultureInfo.InvariantCulture);
    }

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
