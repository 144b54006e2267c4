using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Reports;

namespace OrleansMl.Federated.Core.Measurements;

/// <summary>Describes a job's statistics for the command line and the console.</summary>
public static class StatisticsText
{
    private const int MaxValues = 8;
    private const int MaxBars = 10;

    public static IReadOnlyList<string> Headings { get; } =
    ["column", "missing", "other", "mean", "standard deviation", "distribution"];

    public static string Summary(FederatedStatistics statistics) =>
        $"{statistics.Examples:N0} examples"
        + (
            statistics.CountMargin > 0
                ? $"; every count has noise of ±{statistics.CountMargin:N0} (95%)"
            : statistics.MinDevices <= 1 ? ""
            : $"; values that fewer than {statistics.MinDevices} devices may have are left out, or counted with the others"
        );

    /// <summary>Returns a column's cells under the <see cref="Headings"/>.</summary>
    public static IReadOnlyList<string> Cells(FederatedColumn column) =>
        [
            column.Column.Name,
            $"{column.Missing:N0}",
            $"{column.Other:N0}",
            column.Mean is { } mean ? $"{mean:G6}{Interval(column, "mean")}" : "",
            $"{column.StandardDeviation:G4}",
            column.Column.Min is null
                ? Categories(column)
                : string.Join(
                    ", ",
                    column.Quantiles.Select(quantile => $"{quantile.Key} {quantile.Value:G4}")
                ),
        ];

    /// <summary>Returns a histogram of each number. Neighboring bins are merged, and counts that the noise made negative are 0.</summary>
    public static IEnumerable<ReportChart> Histograms(FederatedStatistics statistics) =>
        statistics
            .Columns.Where(column => column.Histogram.Any(bin => bin.Count > 0))
            .Select(Histogram);

    private static ReportChart Histogram(FederatedColumn column, int index)
    {
        // A declared range is often much wider than the values.
        var used = column.Histogram.Index().Where(bin => bin.Item.Count > 0).ToList();
        var bins = used[^1].Index - used[0].Index + 1;
        var bars = column
            .Histogram.Skip(used[0].Index)
            .Take(bins)
            .Chunk((bins + MaxBars - 1) / MaxBars)
            .ToList();
        return new()
        {
            Name = $"histogram_{index}",
            Title = $"Histogram of {column.Column.Name}",
            Kind = ChartKind.Bar,
            XLabel = column.Column.Name,
            YLabel = "Examples",
            Categories = bars.ConvertAll(bar => $"{bar[0].Min:G6} to {bar[^1].Max:G6}"),
            Series =
            [
                new()
                {
                    Name = "examples",
                    Y = bars.ConvertAll(bar => Math.Max(0, Math.Round(bar.Sum(bin => bin.Count)))),
                },
            ],
        };
    }

    private static string Interval(FederatedColumn column, string name) =>
        column.Intervals.TryGetValue(name, out var interval) && interval.Low < interval.High
            ? $" [{interval.Low:G4}, {interval.High:G4}]"
            : "";

    private static string Categories(FederatedColumn column)
    {
        var commonest = column
            .Column.Values.Zip(column.Counts)
            .Where(value => value.Second != 0)
            .OrderByDescending(value => value.Second)
            .Take(MaxValues);
        var more = column.Counts.Count(count => count != 0) - MaxValues;
        return string.Join(", ", commonest.Select(value => $"{value.First} {value.Second:N0}"))
            + (more > 0 ? $", and {more:N0} more" : "");
    }
}
