using OrleansMl.Contracts.Reports;
using OrleansMl.Core.Charts;
using OrleansMl.Core.Operations;

namespace OrleansMl.Core.Reports.Rendering;

/// <summary>Renders a report for a terminal: the findings first, then each section's metrics, tables and notes.</summary>
public static class ReportText
{
    private const int MaxRows = 12;
    private const int MaxMatrixColumns = 12;
    private const int MaxCellLength = 100;
    private const string Indent = "  ";

    /// <summary>Writes a report. Control characters in its strings become spaces, so that they cannot affect the terminal.</summary>
    public static void Write(ModelReport report, TextWriter output)
    {
        ArgumentNullException.ThrowIfNull(report);
        ArgumentNullException.ThrowIfNull(output);
        foreach (var line in Lines(report))
            output.WriteLine(
                string.Concat(line.Select(c => char.IsControl(c) ? ' ' : c)).TrimEnd()
            );
    }

    private static IEnumerable<string> Lines(ModelReport report) =>
        [
            ReportFormat.Title(report),
            .. report.Notes.Prepend(report.Basis).Where(note => note.Length > 0),
            "",
            report.Findings.Count == 0 ? ReportFormat.NoFindings : "Findings",
            .. report.Findings.SelectMany(Finding),
            .. ReportFormat.Sections(report).SelectMany(Section),
        ];

    private static IEnumerable<string> Finding(ReportFinding finding) =>
        [
            $"{Indent}{finding.Severity.ToString().ToLowerInvariant()}: {finding.Message}",
            .. new[] { finding.Figure, finding.Advice }
                .Where(text => text.Length > 0)
                .Select(text => Indent + Indent + text),
        ];

    private static List<string> Section(ReportSection section)
    {
        List<string> lines = [];
        if (section.Error is { } error)
            lines.Add($"error: {error}");

        lines.AddRange(
            Align(
                [
                    .. section.Metrics.Select(metric =>
                        new[]
                        {
                            $"{section.Name}.{metric.Name}",
                            ReportFormat.Number(metric.Value),
                            metric.Interval is null
                                ? ""
                                : $"({ReportFormat.Interval(metric.Interval)})",
                            metric.Title,
                        }
                    ),
                ],
                isRightAligned: column => column == 1
            )
        );

        foreach (
            var table in section
                .Charts.Where(chart => IsPrinted(chart, section))
                .Select(ReportFormat.ValuesOf)
                .Concat(section.Tables)
        )
            lines.AddRange(["", .. Table(table!)]);

        if (lines.Count > 0 && section.Notes.Count > 0)
            lines.Add("");
        lines.AddRange(section.Notes.Select(note => $"note: {note}"));
        return ["", section.Title, .. lines.Select(line => Indent + line)];
    }

    /// <summary>Small matrices read well as text, and so do bars whose values no table lists.</summary>
    private static bool IsPrinted(ReportChart chart, ReportSection section) =>
        chart.Kind switch
        {
            ChartKind.HeatMap => chart.Categories.Count <= MaxMatrixColumns,
            ChartKind.Bar => section.Tables.Count == 0,
            _ => false,
        };

    private static List<string> Table(ReportTable table)
    {
        var rows = table.Rows.Take(MaxRows).Select(row => row.Select(cell => cell.ToString()));
        var lines = Align(
            [
                .. rows.Prepend(table.Columns)
                    .Select(row =>
                        row.Select(cell => ChartLabels.Shorten(cell, MaxCellLength)).ToArray()
                    ),
            ],
            column => ReportFormat.IsNumeric(table, column)
        );
        if (table.Rows.Count > MaxRows)
            lines.Add(
                $"… and {Plurals.Count(table.Rows.Count - MaxRows, "more row")} in the HTML and JSON reports"
            );

        var heading =
            table.Description.Length == 0 ? table.Title : $"{table.Title}. {table.Description}";
        return [heading, .. lines.Select(line => Indent + line)];
    }

    private static List<string> Align(List<string[]> rows, Func<int, bool> isRightAligned)
    {
        var columns = Enumerable
            .Range(0, rows.Select(row => row.Length).DefaultIfEmpty().Max())
            .Select(column =>
                (
                    Index: column,
                    Width: rows.Max(row => row.ElementAtOrDefault(column)?.Length ?? 0),
                    IsRight: isRightAligned(column)
                )
            )
            .Where(column => column.Width > 0)
            .ToList();
        return rows.ConvertAll(row =>
            string.Join(
                Indent,
                columns.Select(column =>
                {
                    var cell = row.ElementAtOrDefault(column.Index) ?? "";
                    return column.IsRight
                        ? cell.PadLeft(column.Width)
                        : cell.PadRight(column.Width);
                })
            )
        );
    }
}
