using System.Globalization;
using OrleansMl.Console.Layout;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Browsing;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Documents;

namespace OrleansMl.Console.Datasets;

/// <summary>Formats columns, their values and conditions on them.</summary>
internal static class ColumnFormat
{
    public static string Type(DatasetColumn column) =>
        $"{DisplayFormat.Words(column.Kind)} {string.Join('×', column.Shape)}".TrimEnd();

    public static bool IsNumeric(DatasetColumn column) =>
        column.Kind is ColumnKind.Number or ColumnKind.Integer;

    /// <summary>Formats a statistic in the column's unit.</summary>
    public static string Value(DatasetColumn column, double? value) =>
        value switch
        {
            null => DisplayFormat.None,
            { } date when column.Kind is ColumnKind.Date => DatasetDates.Format(
                (long)(date - (date % TimeSpan.MicrosecondsPerSecond))
            ),
            { } large when Math.Abs(large) is >= 1e6 and < 1e15 => large.ToString(
                "N0",
                CultureInfo.InvariantCulture
            ),
            { } medium when Math.Abs(medium) is >= 10 and < 1e6 => medium.ToString(
                "0.##",
                CultureInfo.InvariantCulture
            ),
            _ => DisplayFormat.Number(value),
        };

    public static string Deviation(DatasetColumn column, double? value) =>
        column.Kind is ColumnKind.Date && value is { } microseconds
            ? DurationText.Describe(microseconds / TimeSpan.MicrosecondsPerSecond)
            : Value(column, value);

    /// <summary>Formats a fraction so that neither a few nor nearly all rows are rounded to none or all.</summary>
    public static string Fraction(long part, long total) =>
        ((double)part / Math.Max(1, total)) switch
        {
            > 0 and < 0.0001 => "<0.01%",
            > 0.999 and < 1 => ">99.9%",
            var fraction => DisplayFormat.Share(fraction),
        };

    public static string Count(long count, string noun) =>
        $"{DisplayFormat.Count(count)} {noun}{(count == 1 ? "" : "s")}";

    /// <summary>Returns a category as the imported file spelled it.</summary>
    public static string Category(DatasetColumn column, ProfileBin bin) =>
        column.Kind is ColumnKind.Boolean
            ? CategoryText.Of(column, bin.Label == "true")
            : bin.Label;

    /// <summary>Names what a histogram counts, if that is not the value itself.</summary>
    public static string? Measure(ColumnProfile profile) =>
        profile switch
        {
            { Measure: ProfileMeasure.Length } => "length in characters",
            { Measure: ProfileMeasure.Mean, Column.Kind: ColumnKind.Image } =>
                "mean pixel value, 0 to 255",
            { Measure: ProfileMeasure.Mean } => "mean of the elements",
            _ => null,
        };

    /// <summary>Returns the column's name in a SQL expression. Quotes also protect names that are keywords.</summary>
    public static string Identifier(DatasetColumn column) =>
        $"\"{column.Name.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";

    /// <summary>Returns the SQL condition that selects a category's rows.</summary>
    public static string Condition(DatasetColumn column, ProfileBin bin) =>
        column.Kind is ColumnKind.Text or ColumnKind.Date
            ? $"{Identifier(column)} = '{bin.Label.Replace("'", "''", StringComparison.Ordinal)}'"
            : $"{Identifier(column)} = {bin.Label}";

    /// <summary>Returns a column's exact statistics over all splits; null if the manifest has none.</summary>
    public static ColumnStatistics? Total(IReadOnlyList<SplitStatistics> splits, int column) =>
        splits.Count == 0
            ? null
            : splits
                .Select(
                    IReadOnlyList<SplitStatistics> (split) =>
                        [
                            split with
                            {
                                Split = "train",
                                Columns = [split.Columns[column] with { Values = [] }],
                            },
                        ]
                )
                .Aggregate(
                    (sum, split) => DatasetStatistics.Combine(sum, split, new StatisticsLimits())
                )[0]
                .Columns[0];
}
