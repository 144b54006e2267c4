using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.PersonalData;
using OrleansMl.Core.Datasets.PersonalData;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Gateway.Datasets;

/// <summary>
/// Import options as query parameters or form fields, as an alternative to JSON: <c>column=zip=text</c>, <c>append=true</c>, and those of
/// <see cref="TableKeys"/>.
/// </summary>
internal static class ImportKeys
{
    /// <summary>The keys in their documented spelling.</summary>
    public static IReadOnlyList<string> Names { get; } =
    [
        "format",
        "append",
        "reuse",
        "skip-bad-images",
        "column",
        "unpivot",
        "time",
        "group",
        "personal-data",
        "drop",
        "pseudonymize",
        "redact",
        "keep",
        .. TableKeys.Names,
    ];

    public static bool IsKey(string key) =>
        Names.Any(name => TableKeys.Normalize(name) == TableKeys.Normalize(key));

    /// <summary>Applies a query's options, ignoring unknown keys.</summary>
    public static DatasetImportOptions With(DatasetImportOptions options, IQueryCollection query)
    {
        foreach (var (key, values) in query)
        foreach (var value in values)
            options = With(options, key, value ?? "") ?? options;
        return options;
    }

    /// <summary>Applies one option; returns null if the key is unknown.</summary>
    public static DatasetImportOptions? With(
        DatasetImportOptions options,
        string key,
        string value
    ) =>
        TableKeys.Normalize(key) switch
        {
            "format" => options with { Format = value },
            "append" => options with { Append = QueryReading.Flag(key, value) },
            "reuse" => options with { Reuse = QueryReading.Flag(key, value) },
            "skipbadimages" => options with { SkipBadImages = QueryReading.Flag(key, value) },
            "column" => options with { ColumnKinds = Kinds(options.ColumnKinds, value) },
            "unpivot" => options with
            {
                Table = (options.Table ?? new()) with
                {
                    Unpivot = [.. options.Table?.Unpivot ?? [], value],
                },
            },
            "time" => options with { Splits = (options.Splits ?? new()) with { Time = value } },
            "group" => options with { Splits = (options.Splits ?? new()) with { Group = value } },
            "personaldata" => options with { PersonalData = ParseAction(value) },
            var action and ("drop" or "pseudonymize" or "redact" or "keep") => options with
            {
                PersonalColumns = PersonalDataPlan.Add(
                    options.PersonalColumns,
                    value,
                    ParseAction(action)
                ),
            },
            _ => TableKeys.With(options.Table ?? new TableOptions(), key, value) is { } table
                ? options with
                {
                    Table = table,
                }
                : null,
        };

    private static PersonalDataAction ParseAction(string word) =>
        word.All(char.IsAsciiLetter)
        && Enum.TryParse<PersonalDataAction>(word, ignoreCase: true, out var action)
            ? action
            : throw RequestException.Invalid(
                $"personal-data: expected drop, pseudonymize or keep, got '{word}'."
            );

    private static Dictionary<string, ColumnKind> Kinds(
        IReadOnlyDictionary<string, ColumnKind>? kinds,
        string column
    )
    {
        var equals = column.LastIndexOf('=');
        if (
            equals < 1
            || !Enum.TryParse<ColumnKind>(column[(equals + 1)..], ignoreCase: true, out var kind)
            || !Enum.IsDefined(kind)
        )
            throw RequestException.Invalid(
                $"column: expected NAME=KIND with one of {string.Join(", ", Enum.GetNames<ColumnKind>().Select(k => k.ToLowerInvariant()))}, got '{column}'."
            );
        return new Dictionary<string, ColumnKind>(kinds ?? new Dictionary<string, ColumnKind>())
        {
            [column[..equals]] = kind,
        };
    }
}
