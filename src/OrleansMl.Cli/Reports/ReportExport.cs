using System.Globalization;
using System.Text;
using OrleansMl.Contracts.Reports;
using OrleansMl.Core.Datasets.Export;

namespace OrleansMl.Cli.Reports;

/// <summary>Writes a report's tables and per-row values as CSV files, with all digits.</summary>
internal static class ReportExport
{
    public static async Task WriteAsync(CliSession session, ModelReport report, string folder)
    {
        Directory.CreateDirectory(folder);
        List<ReportTable> tables =
        [
            .. report
                .Sections.SelectMany(section => section.Data.Concat(section.Tables))
                .DistinctBy(table => table.Name),
        ];
        foreach (var table in tables)
        {
            // The name comes from the server, and must not lead out of the folder.
            var path = Path.Combine(folder, Path.GetFileName($"{table.Name}.csv"));
            await File.WriteAllTextAsync(path, ToCsv(table), session.Stopping);
        }
        session.Note($"wrote {tables.Count} CSV files to {folder}");
    }

    private static string ToCsv(ReportTable table)
    {
        var text = new StringBuilder();
        foreach (var row in table.Rows.Select(row => row.Select(Format)).Prepend(table.Columns))
        {
            foreach (var (i, cell) in row.Index())
                CsvText.Append(text, cell, isFirst: i == 0);
            text.Append('\n');
        }
        return text.ToString();
    }

    private static string Format(ReportCell cell) =>
        cell.Number?.ToString("R", CultureInfo.InvariantCulture) ?? cell.Text ?? "";
}
