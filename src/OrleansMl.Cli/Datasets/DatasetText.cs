using System.Text.Json;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Splitting;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Operations;

namespace OrleansMl.Cli.Datasets;

internal static class DatasetText
{
    private const int CellLength = 40;

    public static void Show(CliSession session, DatasetManifest manifest)
    {
        if (manifest.Policy is { } policy)
        {
            DatasetPrivacyCommand.ShowColumns(session, manifest, policy);
            return;
        }

        session.Line(
            $"{manifest.Id}: {TextFormat.Count(manifest.Rows)} {(manifest.Rows == 1 ? "row" : "rows")}, {ByteSize.Format(manifest.Bytes)} in {manifest.Shards.Count} {(manifest.Shards.Count == 1 ? "shard" : "shards")}"
        );
        if (manifest.Parent is { } parent)
            session.Line($"appended to {manifest.Id.Name}@{parent}");
        session.Line($"created {TextFormat.Time(manifest.CreatedAt)} from {manifest.Source}");
        if (manifest.Sync is { } sync)
            session.Line($"synced with {sync.From.Connection}: {sync.Description}");
        session.Line(
            $"splits: {string.Join(", ", manifest.Statistics.Select(s => $"{s.Split} {TextFormat.Count(s.Rows)}"))} ({SplitColumns.Describe(manifest.Splits)})"
        );
        foreach (var sentence in manifest.Reading)
            session.Line(sentence);
        var reference = manifest.Statistics.Count > 0 ? manifest.Statistics[0] : null;
        session.Table(
            ["column", "kind", "shape", "missing", "min", "max", "mean", "std dev", "values"],
            manifest.Schema.Select(
                IReadOnlyList<string> (column) =>
                {
                    var statistics = reference?.Columns.FirstOrDefault(c =>
                        c.Column == column.Name
                    );
                    return
                    [
                        column.Name,
                        column.Kind.ToString().ToLowerInvariant(),
                        string.Join('×', column.Shape),
                        $"{statistics?.Missing}",
                        statistics?.MinimumText ?? Number(column, statistics?.Minimum),
                        statistics?.MaximumText ?? Number(column, statistics?.Maximum),
                        Number(column, statistics?.Mean),
                        Deviation(column, statistics?.StandardDeviation),
                        Values(statistics),
                    ];
                }
            )
        );
        if (reference is not null)
            session.Line($"statistics are computed on the {reference.Split} split");
    }

    /// <summary>Prints a data validation report.</summary>
    public static void Report(CliSession session, DataReport report)
    {
        var outcome = report switch
        {
            { IsBlocked: true } => "blocked",
            { Anomalies.Count: > 0 } => "passed with warnings",
            _ => "passed",
        };
        session.Line(
            $"{report.Dataset}: {Plurals.Count(report.Rows, "row")} checked{(report.Against is { } against ? $" against {against}" : "")}: {outcome}"
        );
        foreach (var anomaly in report.Anomalies)
        {
            session.Line($"{(anomaly.Blocks ? "- " : "- warning: ")}{anomaly.Text}");
            if (anomaly.Examples.Count > 0)
                session.Line($"  for example {string.Join(", ", anomaly.Examples)}");
        }
        if (report.Note is { } note)
            session.Line(note);
    }

    public static void Rows(CliSession session, DatasetPreview preview)
    {
        var columns = preview.Rows.SelectMany(r => r.Values.Keys).Distinct().ToList();
        session.Table(
            ["split", .. columns],
            preview.Rows.Select(
                IReadOnlyList<string> (row) =>
                    [
                        row.Split,
                        .. columns.Select(c =>
                            row.Values.TryGetValue(c, out var value) ? Cell(value) : ""
                        ),
                    ]
            )
        );
    }

    private static string Cell(JsonElement value)
    {
        var text = value.ValueKind switch
        {
            JsonValueKind.Null => "",
            JsonValueKind.String => value.GetString()!,
            _ => value.GetRawText(),
        };
        return text.Length <= CellLength ? text : $"{text[..CellLength]}…";
    }

    private static string Values(ColumnStatistics? statistics)
    {
        if (statistics is not { Values.Count: > 0 })
            return "";
        var shown = statistics.Values.Take(4).Select(v => $"{v.Value} ({v.Count})");
        var more = statistics.Values.Count > 4 || statistics.ValuesTruncated ? ", …" : "";
        return $"{string.Join(", ", shown)}{more}";
    }

    private static string Number(DatasetColumn column, double? value) =>
        value is not { } v ? ""
        : column.Kind == ColumnKind.Date ? DatasetDates.Format((long)v)[..10]
        : TextFormat.Number(v);

    private static string Deviation(DatasetColumn column, double? value) =>
        column.Kind == ColumnKind.Date && value is { } microseconds
            ? DurationText.Describe(microseconds / TimeSpan.MicrosecondsPerSecond)
            : Number(column, value);
}
