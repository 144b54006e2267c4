using System.Globalization;
using System.Text;
using OrleansMl.Contracts.Experiments;
using OrleansMl.Core.Datasets.Export;

namespace OrleansMl.Gateway.Experiments;

/// <summary>Writes runs as CSV, one row each, with the column names of <c>mlflow.search_runs</c>.</summary>
internal static class RunCsv
{
    public static async Task WriteAsync(
        Stream body,
        ExperimentRunTable table,
        CancellationToken cancellationToken
    )
    {
        List<(string Name, Func<ExperimentRun, string> Cell)> columns =
        [
            ("run_id", run => run.Id),
            ("run_name", run => run.Name),
            ("experiment", run => run.Experiment),
            ("status", run => run.Status),
            ("start_time", run => Format(run.StartedAt)),
            ("end_time", run => Format(run.EndedAt)),
            .. table.Metrics.Select(MetricColumn),
            .. TextColumns("params", table, run => run.Params),
            .. TextColumns("tags", table, run => run.Tags),
        ];

        await using var writer = new StreamWriter(body, leaveOpen: true);
        await writer.WriteAsync(Line(columns.Select(column => column.Name)), cancellationToken);
        foreach (var run in table.Runs)
            await writer.WriteAsync(
                Line(columns.Select(column => column.Cell(run))),
                cancellationToken
            );
    }

    private static (string, Func<ExperimentRun, string>) MetricColumn(string key) =>
        ($"metrics.{key}", run =>
            run.Metrics.TryGetValue(key, out var value)
                ? value.ToString(CultureInfo.InvariantCulture)
                : ""
        );

    private static IEnumerable<(string, Func<ExperimentRun, string>)> TextColumns(
        string prefix,
        ExperimentRunTable table,
        Func<ExperimentRun, IReadOnlyDictionary<string, string>> values
    )
    {
        foreach (
            var key in table
                .Runs.SelectMany(run => values(run).Keys)
                .Distinct()
                .Order(StringComparer.Ordinal)
        )
            yield return ($"{prefix}.{key}", run => values(run).GetValueOrDefault(key, ""));
    }

    private static StringBuilder Line(IEnumerable<string> cells)
    {
        var line = new StringBuilder();
        foreach (var (index, cell) in cells.Index())
            CsvText.Append(line, cell, isFirst: index == 0);

        return line.Append('\n');
    }

    private static string Format(DateTimeOffset? time) =>
        time?.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture)
        ?? "";
}
