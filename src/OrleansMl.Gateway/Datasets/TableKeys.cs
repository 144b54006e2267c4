using System.Globalization;
using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Gateway.Datasets;

/// <summary>Table parsing options as query parameters or form fields, such as <c>decimal-mark=,</c>. Keys ignore dashes, underscores and case.</summary>
internal static class TableKeys
{
    /// <summary>The keys in their documented spelling, with their OpenAPI descriptions.</summary>
    public static IReadOnlyList<(string Name, string Description)> All { get; } =
    [
        ("encoding", "The file's text encoding, such as windows-1250."),
        (
            "separator",
            "The column separator: one character, or comma, semicolon, tab, pipe, space or none."
        ),
        ("decimal-mark", "The decimal mark: '.' or ','."),
        ("date-order", "The order of day and month in dates: dmy or mdy."),
        ("last-year", "The latest year that a two-digit year can mean, such as 2029."),
        ("header", "Whether the file has a header row: true or false."),
        ("names", "Comma-separated column names for a file without a header row."),
        ("skip-lines", "The number of lines to skip at the top of the file."),
        ("missing", "A word to treat as a missing value. You can repeat this parameter."),
        ("keep-words", "If true, words such as NA are kept as values in text columns."),
        ("sheet", "The sheet to read from a workbook."),
    ];

    public static IReadOnlyList<string> Names { get; } = [.. All.Select(key => key.Name)];

    /// <summary>Reads a query's table options and ignores other keys.</summary>
    public static TableOptions Read(IQueryCollection query)
    {
        var options = new TableOptions();
        foreach (var (key, values) in query)
        foreach (var value in values)
            options = With(options, key, value ?? "") ?? options;
        return options;
    }

    /// <summary>Applies one option; returns null if the key is unknown.</summary>
    public static TableOptions? With(TableOptions options, string key, string value) =>
        Normalize(key) switch
        {
            "encoding" => options with { Encoding = value },
            "separator" => options with { Separator = value },
            "decimalmark" => options with { DecimalMark = value },
            "dateorder" => options with { DateOrder = value },
            "lastyear" => options with { LastYear = Number(key, value) },
            "header" => options with { Header = QueryReading.Flag(key, value) },
            "names" => options with { Names = value.Split(',', StringSplitOptions.TrimEntries) },
            "skiplines" => options with { SkipLines = Number(key, value) },
            "missing" => options with { Missing = [.. options.Missing ?? [], value] },
            "keepwords" => options with { KeepWords = QueryReading.Flag(key, value) },
            "sheet" => options with { Sheet = value },
            _ => null,
        };

    /// <summary>Normalizes a key, for example to <c>decimalmark</c>.</summary>
    public static string Normalize(string key) =>
        key.Replace("-", "", StringComparison.Ordinal)
            .Replace("_", "", StringComparison.Ordinal)
            .ToLowerInvariant();

    private static int Number(string key, string value) =>
        int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw RequestException.Invalid($"{key}: expected an integer, got '{value}'.");
}
