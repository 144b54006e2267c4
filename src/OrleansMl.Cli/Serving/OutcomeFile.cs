using System.Text.Json.Nodes;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Parsing;
using OrleansMl.Updates.Values;

namespace OrleansMl.Cli.Serving;

/// <summary>Reads outcomes from a JSON array, from JSON Lines, or from CSV whose columns are named like the JSON fields.</summary>
internal static class OutcomeFile
{
    private const int LongestRecord = 1 << 20;

    private static readonly string[] Columns =
    [
        "prediction",
        "row",
        "key",
        "label",
        "labelName",
        "actual",
        "spans",
        "query",
        "value",
        "unobservable",
        "correction",
        "id",
        "version",
    ];

    /// <exception cref="InvalidInputException">The file is invalid. Nothing has been sent yet.</exception>
    public static async Task<IReadOnlyList<OutcomeReport>> ReadAsync(
        CliSession session,
        string path,
        string? encoding,
        char? decimalMark
    )
    {
        var text = await TextFiles.ReadAsync(session, path, encoding);
        var name = TextFiles.NameOf(path);
        return text.AsSpan().TrimStart() switch
        {
            [] or ['[', ..] => TextFiles.ReadJson(
                () => DocumentJson.Read<IReadOnlyList<OutcomeReport>>(text),
                $"'{path}' is not a JSON array of outcomes"
            ),
            ['{', ..] =>
            [
                .. text.Split('\n')
                    .Index()
                    .Where(line => !string.IsNullOrWhiteSpace(line.Item))
                    .Select(line => Parse(() => line.Item, $"{name}, line {line.Index + 1}")),
            ],
            _ => ReadTable(session, text, name, decimalMark),
        };
    }

    private static List<OutcomeReport> ReadTable(
        CliSession session,
        string text,
        string name,
        char? decimalMark
    )
    {
        // No column's name contains a separator, so the first one in the file is the header's, or the one that Excel declares above it.
        var separator = text.FirstOrDefault(letter => letter is ',' or ';' or '\t', ',');
        using var reader = new RecordReader(new StringReader(text), name, separator, LongestRecord);
        reader.Read();
        if (text.StartsWith("sep=", StringComparison.OrdinalIgnoreCase))
            reader.Read();
        var header = Array.ConvertAll(CellsOf(reader), FieldOf);
        CheckHeader(header, name);

        List<((string Column, string Cell)[] Cells, string Place)> rows = [];
        while (reader.Read())
        {
            var place = $"{name}, line {reader.Line}";
            if (reader.Count != header.Length)
                throw new InvalidInputException(
                    $"{place}: expected {header.Length} values, got {reader.Count}."
                );

            rows.Add(([.. header.Zip(CellsOf(reader))], place));
        }

        var numbers = rows.SelectMany(row => row.Cells)
            .Where(each => each.Column is "actual" or "value")
            .Select(each => each.Cell);
        var mark = decimalMark ?? DecimalMarks.Find(numbers, separator, name);
        var outcomes = rows.ConvertAll(row =>
            Parse(() => ToJson(row.Cells, mark, row.Place), row.Place)
        );

        // A table of cases has empty cells for those that are still open.
        var open = outcomes.RemoveAll(outcome =>
            outcome is { Label: null, Actual: null, Spans: null, Value: null, Unobservable: false }
        );
        if (open > 0)
            session.Note($"note: skipped {Plurals.Count(open, "row")} without an outcome.");
        return outcomes;
    }

    // Scored tables name a prediction by two longer columns.
    private static string FieldOf(string column) =>
        column.ToLowerInvariant() switch
        {
            "prediction_id" => "prediction",
            "prediction_row" => "row",
            "labelname" or "label_name" => "labelName",
            var other => other,
        };

    // A data frame writes its index as a column without a name.
    private static void CheckHeader(string[] header, string name)
    {
        foreach (var (column, count) in header.Where(cell => cell != "").CountBy(cell => cell))
        {
            if (!Columns.Contains(column))
                throw new InvalidInputException(
                    $"{name}: unknown column '{column}'{NearestName.Hint(column, Columns)}"
                );
            if (count > 1)
                throw new InvalidInputException($"{name}: the column '{column}' is repeated.");
        }
    }

    private static string[] CellsOf(RecordReader reader) =>
        [
            .. Enumerable
                .Range(0, reader.Count)
                .Select(i => CsvText.RemoveGuard(reader[i]).ToString()),
        ];

    private static string ToJson(
        IEnumerable<(string Column, string Cell)> cells,
        char decimalMark,
        string place
    )
    {
        JsonObject outcome = [];
        foreach (
            var (column, cell) in cells.Where(each =>
                each is not (("", _) or (_, "") or ("actual" or "value", "NA" or "NaN"))
            )
        )
        {
            outcome[column] = column switch
            {
                "row" or "version" => ValueText.ToInteger(cell) ?? throw Expected("an integer"),
                "actual" or "value" => DecimalMarks.Parse(cell, decimalMark)
                    ?? throw Expected($"a number with the decimal mark '{decimalMark}'"),
                "unobservable" or "correction" => ValueText.ToBoolean(cell)
                    ?? throw Expected("true or false"),
                "spans" => JsonNode.Parse(cell),
                _ => cell,
            };

            InvalidInputException Expected(string what) =>
                new($"{place}, column '{column}': expected {what}, got '{cell}'.");
        }
        return outcome.ToJsonString();
    }

    private static OutcomeReport Parse(Func<string> getJson, string place) =>
        TextFiles.ReadJson(
            () => DocumentJson.Read<OutcomeReport>(getJson()),
            $"{place} is not an outcome"
        );
}
