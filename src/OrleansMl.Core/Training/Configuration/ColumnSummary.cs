using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Core.Training.Configuration;

/// <summary>Summarizes a column's training values in one line.</summary>
internal static class ColumnSummary
{
    private const int MaxValues = 4;
    private const int MaxCharacters = 24;

    /// <summary><c>4.3 to 7.9, missing in 2 rows</c>; <c>3 values: setosa 50, versicolor 50, virginica 20</c>.</summary>
    public static string Of(DatasetColumn column, ColumnStatistics? train)
    {
        if (train is null)
            return "no statistics";
        var text = column.Kind switch
        {
            ColumnKind.Image or ColumnKind.Vector or ColumnKind.Tensor => string.Join(
                " × ",
                column.Shape
            ),
            ColumnKind.ImageFile => "image files",
            ColumnKind.Text or ColumnKind.Boolean => Values(column, train),
            ColumnKind.Date => $"{Date(train.Minimum)} to {Date(train.Maximum)}",
            _ => $"{Number(train.Minimum)} to {Number(train.Maximum)}",
        };
        return train.Missing == 0
            ? text
            : $"{text}, missing in {Count(train.Missing)} {(train.Missing == 1 ? "row" : "rows")}";
    }

    /// <summary>Replaces line breaks and control characters with spaces.</summary>
    public static string Line(string text) =>
        string.Concat(text.Select(c => char.IsControl(c) || c is '\u2028' or '\u2029' ? ' ' : c));

    private static string Values(DatasetColumn column, ColumnStatistics train)
    {
        if (train is { ValuesTruncated: true, Values: [] })
            return "long texts";

        var named = train
            .Values.Take(MaxValues)
            .Select(v => $"{Shorten(FormatValue(column, v.Value))} {Count(v.Count)}");
        return $"{(train.ValuesTruncated ? "many" : Count(train.Values.Count))} {(train.Values.Count == 1 ? "value" : "values")}: {string.Join(", ", named)}{(train.Values.Count > MaxValues ? ", …" : "")}";
    }

    private static string FormatValue(DatasetColumn column, string value) =>
        column.Kind is ColumnKind.Boolean && bool.TryParse(value, out var flag)
            ? column.TruthWords is [var no, var yes]
                ? flag
                    ? yes
                    : no
                : value.ToLowerInvariant()
            : value;

    private static string Shorten(string text) =>
        Line(text.Length <= MaxCharacters ? text : text[..(MaxCharacters - 1)] + "…");

    private static string Number(double? value) =>
        value?.ToString("G6", CultureInfo.InvariantCulture) ?? "?";

    private static string Date(double? value) =>
        value is { } microseconds ? DatasetDates.Format((long)microseconds) : "?";

    private static string Count(long value) => value.ToString("N0", CultureInfo.InvariantCulture);
}
