using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Data.Datasets.Tables.Cells;

namespace OrleansMl.Data.Datasets.Partitions;

/// <summary>A column whose values are in folder names of the form <c>name=value</c>, as Hive, Spark and pyarrow write them.</summary>
internal sealed class PartitionColumn(
    string name,
    Dictionary<string, string?> valuesByFile,
    MissingWords missing
)
{
    private const string NullValue = "__HIVE_DEFAULT_PARTITION__";

    public string Name => name;

    /// <exception cref="InvalidInputException">The files are not all partitioned by the same columns.</exception>
    public static List<PartitionColumn> Find(
        IReadOnlyList<DatasetSourceFile> files,
        MissingWords missing
    )
    {
        var paths = files
            .Where(file =>
                file is { Delta: null } and ({ IsObjectKey: true } or { IsInFolder: true })
            )
            .DistinctBy(file => file.Name)
            .Select(file => (File: file.Name, Values: Parse(file.Name)))
            .ToList();
        if (paths is not [var first, ..])
            return [];

        foreach (var (file, values) in paths)
        {
            if (!values.Keys.ToHashSet().SetEquals(first.Values.Keys))
                throw new InvalidInputException(
                    $"{file}: expected the partition columns [{string.Join(", ", first.Values.Keys)}], as in {first.File}, got [{string.Join(", ", values.Keys)}]. A folder must hold a single table."
                );
        }
        return
        [
            .. first.Values.Keys.Select(key => new PartitionColumn(
                key,
                paths.ToDictionary(path => path.File, path => path.Values[key]),
                missing
            )),
        ];
    }

    /// <exception cref="InvalidInputException">A value does not fit the requested type, or the type that the dataset already has.</exception>
    public ColumnKind DecideKind(DatasetImportRequest request)
    {
        if (request.PersonalData.Protects(name))
            return ColumnKind.Text;

        var isRequested = request.ColumnKinds.TryGetValue(name, out var requested);
        var known = isRequested
            ? requested
            : request.AppendTo?.Schema.FirstOrDefault(column => column.Name == name)?.Kind;
        if (known is not { } kind)
        {
            ColumnKind[] candidates =
            [
                ColumnKind.Integer,
                ColumnKind.Number,
                ColumnKind.Date,
                ColumnKind.Boolean,
            ];
            return valuesByFile.Values.All(value => value is null || missing.AmongValues(value))
                ? ColumnKind.Text
                : candidates.FirstOrDefault(
                    candidate => FindMisfit(candidate, allowsCodes: false) is null,
                    ColumnKind.Text
                );
        }

        if (!ColumnText.IsScalar(kind))
            throw new InvalidInputException($"Partition column '{name}' cannot be read as {kind}.");
        return FindMisfit(kind, allowsCodes: isRequested) is { } file
            ? throw new InvalidInputException(
                $"{file}: expected a value of type {kind} for partition column '{name}', got '{valuesByFile[file]}'. Import all objects again with --column {name}=text."
            )
            : kind;
    }

    /// <summary>Returns the import's note about the column.</summary>
    public string Describe(ColumnKind kind) =>
        valuesByFile.Values.FirstOrDefault(text => text is not null && IsMissing(text, kind))
            is { } marker
            ? $"'{name}' was read from the folder names, with '{marker}' as a missing value"
            : $"'{name}' was read from the folder names";

    public ColumnBatch Repeat(string file, ColumnKind kind, int rows)
    {
        var values = ColumnBatch.Of(kind, rows);
        var value =
            valuesByFile[file] is { } text && !IsMissing(text, kind) ? Convert(text, kind) : null;
        values.Missing.AsSpan().Fill(value is null);
        values.Integers.AsSpan().Fill(value as long? ?? 0);
        values.Numbers.AsSpan().Fill(value as double? ?? double.NaN);
        values.Booleans.AsSpan().Fill(value is true);
        values.Texts.AsSpan().Fill(value as string);
        return values;
    }

    private string? FindMisfit(ColumnKind kind, bool allowsCodes) =>
        valuesByFile
            .FirstOrDefault(file =>
                file.Value is { } text
                && !IsMissing(text, kind)
                && (Convert(text, kind) is null || (!allowsCodes && IsCode(text, kind)))
            )
            .Key;

    // DuckDB writes NULL, and pandas nan or NaT. Among strings, NA is more likely a region or Namibia.
    private bool IsMissing(string text, ColumnKind kind) =>
        kind is not ColumnKind.Text ? missing.AmongValues(text)
        : text.Equals("NA", StringComparison.OrdinalIgnoreCase) ? missing.IsCustomMarker(text)
        : missing.AmongTexts(text);

    // A number would lose the zero of zip=01234 or version=1.10 and the digits of a long ID, whereas month=01 is a number.
    private static bool IsCode(string text, ColumnKind kind) =>
        kind is ColumnKind.Integer or ColumnKind.Number
        && (
            text is ['0', not '.', _, ..] or ['+', ..]
            || (text is [.., not '.', '0'] && text.Contains('.', StringComparison.Ordinal))
            || (kind is ColumnKind.Number && (text.Length > 16 || text.Any(char.IsLetter)))
        );

    private static object? Convert(string text, ColumnKind kind) =>
        kind switch
        {
            ColumnKind.Text => text,
            ColumnKind.Integer
                when long.TryParse(
                    text,
                    NumberStyles.AllowLeadingSign,
                    CultureInfo.InvariantCulture,
                    out var integer
                ) => integer,
            ColumnKind.Number
                when double.TryParse(
                    text,
                    NumberStyles.Float,
                    CultureInfo.InvariantCulture,
                    out var number
                ) && double.IsFinite(number) => number,
            ColumnKind.Date when DatasetDates.TryParse(text, out var date) => date,
            ColumnKind.Boolean when bool.TryParse(text, out var boolean) => boolean,
            _ => null,
        };

    public static OrderedDictionary<string, string?> Parse(string key)
    {
        OrderedDictionary<string, string?> values = [];
        foreach (var folder in key.Split('/')[..^1])
        {
            if (
                folder.Split('=', 2) is [[_, ..] column, var value]
                && !values.TryAdd(
                    Uri.UnescapeDataString(column),
                    value is NullValue ? null : Uri.UnescapeDataString(value)
                )
            )
                throw new InvalidInputException(
                    $"{key}: the partition column '{column}' appears twice."
                );
        }
        return values;
    }
}
