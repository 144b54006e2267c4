using OrleansMl.Contracts.Reports;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Core.Reports.Rendering;

/// <summary>The wording and number formats that all renderings of a report share.</summary>
internal static class ReportFormat
{
    public const string NoFindings = "No findings.";

    public static string Title(ModelReport report) =>
        $"{(report.IsFull ? "Full" : "Short")} report on {report.Model}";

    /// <summary>Returns the sections that have something to show.</summary>
    public static IEnumerable<ReportSection> Sections(ModelReport report) =>
        report.Sections.Where(section =>
            section
                is not {
                    Metrics: [],
                    Tables: [],
                    Charts: [],
                    Galleries: [],
                    Notes: [],
                    Error: null
                }
        );

    /// <summary>Formats a number like a table cell; empty if it is not finite.</summary>
    public static string Number(double value) => ((ReportCell)value).ToString();

    public static string Interval(ConfidenceInterval? interval) =>
        interval is null ? "" : $"{Number(interval.Low)} to {Number(interval.High)}";

    /// <summary>Returns whether a column holds numbers, which are aligned right.</summary>
    public static bool IsNumeric(ReportTable table, int column) =>
        table.Rows.Any(row => row.ElementAtOrDefault(column).Number is not null);

    /// <summary>Returns a chart's values as a table; null for a chart of many single points.</summary>
    public static ReportTable? ValuesOf(ReportChart chart)
    {
        const int MaxPoints = 60;
        var series = chart.Series.Where(each => !each.IsReference).ToList();
        if (chart.Kind is ChartKind.HeatMap)
            return Table(
                [$"{chart.YLabel} \\ {chart.XLabel}", .. chart.Categories],
                series.Select(
                    IReadOnlyList<ReportCell> (row) =>
                        [row.Name, .. row.Y.Select(value => (ReportCell)value)]
                )
            );

        if (
            chart.Kind is ChartKind.Bar
            || (chart.Kind is ChartKind.Line && series.TrueForAll(each => each.X.Count == 0))
        )
            return Table(
                [chart.XLabel, .. series.Select(each => each.Name)],
                chart.Categories.Select(
                    IReadOnlyList<ReportCell> (category, i) =>
                        [
                            category,
                            .. series.Select(each =>
                                (ReportCell)(i < each.Y.Count ? each.Y[i] : double.NaN)
                            ),
                        ]
                )
            );

        if (chart.Kind is ChartKind.Scatter || series.Sum(each => each.Y.Count) > MaxPoints)
            return null;
        return Table(
            ["series", chart.XLabel, chart.YLabel],
            series.SelectMany(each =>
                each.X.Zip(each.Y, IReadOnlyList<ReportCell> (x, y) => [each.Name, x, y])
            )
        );

        ReportTable Table(
            IReadOnlyList<string> columns,
            IEnumerable<IReadOnlyList<ReportCell>> rows
        ) =>
            new()
            {
                Name = chart.Name,
                Title = chart.Title,
                Description = chart.Description,
                Columns = columns,
                Rows = [.. rows],
            };
    }
}
