using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Privacy;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Privacy;

/// <summary>Validates public declarations of columns, and turns them into the statistics that planning reads.</summary>
public static class PublicColumns
{
    /// <summary>The count of each declared value, which satisfies every <c>min_count</c>.</summary>
    private const long Frequent = 1_000_000_000;

    /// <summary>Returns what is wrong with a declaration, or null.</summary>
    /// <param name="declared">The declaration.</param>
    /// <param name="schema">The dataset's columns; null if they are not known yet.</param>
    public static string? FindProblem(
        string name,
        PublicColumn? declared,
        IReadOnlyList<DatasetColumn>? schema
    )
    {
        if (declared is null or { Min: null, From: null, Values.Count: 0 })
            return "expected a numeric range ('min' and 'max'), a date range ('from' and 'to'), or a list ('values').";
        if ((declared.Min ?? declared.Max) is not null && !(declared.Min < declared.Max))
            return $"expected a min that is less than max, got min {declared.Min} and max {declared.Max}.";
        if (declared.Min is null && (declared.Mean ?? declared.Std) is not null)
            return "to set 'mean' or 'std', you must also set 'min' and 'max'.";
        if (declared.Min < -1e18 || declared.Max > 1e18 || declared.Std is <= 0 or > 1e18)
            return "expected 'min' and 'max' within ±1e18. If you set 'std', it must be above 0 and at most 1e18.";
        if (declared.Mean < declared.Min || declared.Mean > declared.Max)
            return $"expected a mean between min and max, got {declared.Mean}.";
        if ((declared.From ?? declared.To) is not null && GetDates(declared) is null)
            return $"expected 'from' and 'to' to be dates such as 2020-01-01, with 'from' earlier than 'to', got '{declared.From}' and '{declared.To}'.";
        if (declared.Values.Any(value => value is not { Length: > 0 and <= 1_000 }))
            return "each entry of 'values' must be 1 to 1,000 characters long.";
        if (declared.Values.CountBy(value => value).Any(count => count.Value > 1))
            return "a value is listed twice.";
        if (schema is null)
            return null;

        return schema.FirstOrDefault(column => column.Name == name) is { } found
            ? FindMismatch(found, declared)
            : $"the dataset has no column '{name}'{NearestName.Hint(name, [.. schema.Select(column => column.Name)])}";
    }

    /// <summary>Returns statistics that depend on nothing but a column's type and its declaration.</summary>
    /// <param name="declared">Its valid declaration, or null.</param>
    public static ColumnStatistics ToStatistics(DatasetColumn column, PublicColumn? declared)
    {
        ArgumentNullException.ThrowIfNull(column);
        declared ??= new PublicColumn();
        var (min, max) = GetRange(column, declared);
        var values = ListValues(column, declared);
        return new ColumnStatistics
        {
            Column = column.Name,
            Count = Frequent * (PublicColumn.MaxValues + 1) * 2,
            Minimum = min,
            Maximum = max,
            Mean = declared.Mean ?? (min + max) / 2,
            StandardDeviation = declared.Std ?? (max - min) / 4,
            // Descending counts keep the declared order.
            Values =
            [
                .. values.Select(
                    (value, i) =>
                        new ValueCount { Value = value, Count = Frequent + values.Count - i }
                ),
            ],
        };
    }

    /// <summary>Checks whether a column can only be preprocessed with a declared range or list of values.</summary>
    public static bool NeedsDeclaration(DatasetColumn column) =>
        column?.Kind
            is ColumnKind.Number
                or ColumnKind.Integer
                or ColumnKind.Date
                or ColumnKind.Text;

    private static string? FindMismatch(DatasetColumn column, PublicColumn declared) =>
        column.Kind switch
        {
            ColumnKind.Boolean =>
                "a boolean column needs no declaration; remove its entry from the privacy policy.",
            ColumnKind.ImageFile =>
                "a column of image files needs no declaration; remove its entry from the privacy policy.",
            ColumnKind.Date when declared is not { Min: null, Values.Count: 0 } =>
                "a date column accepts only the keys 'from' and 'to'.",
            not ColumnKind.Date when declared.From is not null =>
                "'from' and 'to' apply only to date columns. Use 'min' and 'max', or 'values'.",
            ColumnKind.Text when declared.Min is not null =>
                "a text column accepts only the key 'values'.",
            ColumnKind.Integer
                when declared.Values.FirstOrDefault(value => !IsInteger(value)) is { } other =>
                $"the column holds integers, but the value '{other}' is not an integer.",
            ColumnKind.Number
            or ColumnKind.Vector
            or ColumnKind.Image when declared.Values.Count > 0 =>
                "'values' applies only to text and integer columns. Use 'min' and 'max'.",
            ColumnKind.Image when declared.Min < 0 || declared.Max > 1 =>
                "pixel values are declared on a scale of 0 to 1, so 'min' and 'max' must be in that range.",
            _ => null,
        };

    private static (double? Min, double? Max) GetRange(DatasetColumn column, PublicColumn declared)
    {
        if (declared.Min is not null)
            return (declared.Min, declared.Max);
        if (GetDates(declared) is var (from, to))
            return (from, to);

        return column.Kind switch
        {
            ColumnKind.Image => (0, 1),
            // Standardizing with this range changes nothing.
            ColumnKind.Vector => (-2, 2),
            ColumnKind.Integer when declared.Values.Count > 0 => (
                declared.Values.Min(value => long.Parse(value, CultureInfo.InvariantCulture)),
                declared.Values.Max(value => long.Parse(value, CultureInfo.InvariantCulture))
            ),
            _ => (null, null),
        };
    }

    private static IReadOnlyList<string> ListValues(DatasetColumn column, PublicColumn declared)
    {
        if (column.Kind is ColumnKind.Boolean)
            return ["false", "true"];
        if (
            column.Kind is not ColumnKind.Integer
            || declared is not { Values.Count: 0, Min: { } min, Max: { } max }
            || max - min >= PublicColumn.MaxValues
        )
            return declared.Values;

        var first = (long)Math.Ceiling(min);
        return
        [
            .. Enumerable
                .Range(0, (int)((long)Math.Floor(max) - first + 1))
                .Select(i => (first + i).ToString(CultureInfo.InvariantCulture)),
        ];
    }

    private static (long From, long To)? GetDates(PublicColumn declared) =>
        DatasetDates.TryParse(declared.From, out var from)
        && DatasetDates.TryParse(declared.To, out var to)
        && from < to
            ? (from, to)
            : null;

    private static bool IsInteger(string value) =>
        long.TryParse(value, CultureInfo.InvariantCulture, out var number)
        && number.ToString(CultureInfo.InvariantCulture) == value;
}
