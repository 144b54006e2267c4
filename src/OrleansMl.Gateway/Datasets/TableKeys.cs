using System.Globalization;
using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Gateway.Datasets;

/// <summary>How a table is to be read, as keys of a query or fields of a form: <c>decimal-mark=,</c>. Dashes, underscores and case don't matter.</summary>
internal static class TableKeys
{
    /// <summary>The keys, as documents write them.</summary>
    public static IReadOnlyList<string> Names { get; } =
    [
        "encoding",
        "separator",
        "decimal-mark",
        "date-order",
        "header",
        "names",
        "skip-lines",
        "missing",
        "keep-words",
        "sheet",
    ];

    /// <summary>Reads all such keys of a query; others are left to whoever knows them.</summary>
    public static TableOptions Read(IQueryCollection query)
    {
        var options = new TableOptions();
        foreach (var (key, values) in query)
        foreach (var value in values)
            options = With(options, key, value ?? "") ?? options;
        return options;
    }

    /// <summary>The options with one more key; null where there is no such key.</summary>
    public static TableOptions? With(TableOptions options, string key, string value) =>
        Plain(key) switch
        {
            "encoding" => options with { Encoding = value },
            "separator" => options with { Separator = value },
            "decimalmark" => options with { DecimalMark = value },
            "dateorder" => options with { DateOrder = value },
            "header" => options with { Header = QueryReading.Flag(key, value) },
            "names" => options with { Names = value.Split(',', StringSplitOptions.TrimEntries) },
            "skiplines" => options with { SkipLines = Number(key, value) },
            "missing" => options with { Missing = [.. options.Missing ?? [], value] },
            "keepwords" => options with { KeepWords = QueryReading.Flag(key, value) },
            "sheet" => options with { Sheet = value },
            _ => null,
        };

    /// <summary>A key without what doesn't matter: <c>decimalmark</c>.</summary>
    public static string Plain(string key) =>
        key.Replace("-", "", StringComparison.Ordinal)
            .Replace("_", "", StringComparison.Ordinal)
            .ToLowerInvariant();

    private static int Number(string key, string value) =>
        int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw RequestException.Invalid($"{key}: expected an integer, got '{value}'.");
}
