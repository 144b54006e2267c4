using System.Globalization;
using OrleansMl.Console.Layout;
using OrleansMl.Contracts.History;
using OrleansMl.Core.Documents;

namespace OrleansMl.Console.Charts;

/// <summary>Formats the values and names of series.</summary>
internal static class HistoryFormat
{
    /// <summary>Formats a value with its unit.</summary>
    public static string Value(double? value, HistoryUnit unit) =>
        value is not { } number
            ? DisplayFormat.None
            : unit switch
            {
                HistoryUnit.PerSecond => $"{Rounded(number)}/s",
                HistoryUnit.Seconds => DisplayFormat.Seconds(TwoDigits(number)),
                HistoryUnit.Fraction when number is > 0 and < 1e-4 => "<0.01%",
                HistoryUnit.Fraction => DisplayFormat.Share(number),
                HistoryUnit.Bytes => ByteSize.Format((long)number),
                _ => Rounded(number),
            };

    /// <summary>Formats a time in UTC.</summary>
    public static string Time(DateTimeOffset at) =>
        at.UtcDateTime.ToString("MMM d, HH:mm 'UTC'", CultureInfo.InvariantCulture);

    /// <summary>Returns a range as it follows "in the".</summary>
    public static string Period(HistoryRange range) =>
        range switch
        {
            HistoryRange.Hour => "last hour",
            HistoryRange.Day => "last 24 hours",
            _ => "last 31 days",
        };

    /// <summary>Returns a metric's name for a legend.</summary>
    public static string Metric(string metric) =>
        metric switch
        {
            HistoryMetrics.RequestRate => "requests",
            HistoryMetrics.ErrorRate or HistoryMetrics.ErrorFraction => "errors",
            HistoryMetrics.LatencyP50 => "median",
            HistoryMetrics.LatencyP95 => "p95",
            HistoryMetrics.LatencyP99 => "p99",
            HistoryMetrics.Cpu => "CPU",
            HistoryMetrics.Gpu => "GPU",
            HistoryMetrics.GpuMemory => "GPU memory",
            HistoryMetrics.MemoryBytes => "used memory",
            HistoryMetrics.MemoryTotalBytes => "total memory",
            HistoryMetrics.DiskFreeBytes => "free disk space",
            HistoryMetrics.StoredBytes => "stored",
            _ => metric.Replace('_', ' '),
        };

    // Percentiles are accurate to 10%, so more digits would mislead.
    private static double TwoDigits(double number) =>
        double.Parse(
            number.ToString("G2", CultureInfo.InvariantCulture),
            CultureInfo.InvariantCulture
        );

    private static string Rounded(double number) =>
        number switch
        {
            >= 100 => number.ToString("N0", CultureInfo.InvariantCulture),
            >= 10 => number.ToString("0.#", CultureInfo.InvariantCulture),
            >= 0.1 => number.ToString("0.##", CultureInfo.InvariantCulture),
            > 0 and < 1e-4 => "<0.0001",
            _ => DisplayFormat.Number(number),
        };
}
