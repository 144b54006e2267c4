using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Console.Models.Playground;

/// <summary>Prefills the form with each column's median or most frequent value. Keys, free text and rare categories would show a person's row.</summary>
internal static class ExampleValues
{
    private const int MaxElements = 4_096;
    private const int MaxTextLength = 500;
    private const int MinCategoryRows = 5;

    /// <summary>Returns a field's initial text.</summary>
    /// <param name="field">The field.</param>
    /// <param name="dataset">The training data; null if the viewer may not read it.</param>
    public static string Of(InputField field, DatasetManifest? dataset)
    {
        if (
            field.IsLookedUp
            || field.IsKey
            || field.Kind is FieldKind.Text or FieldKind.Image or FieldKind.ImageFile
        )
            return "";

        var isPersonal = dataset?.PersonalData?.Any(column => column.Column == field.Name) == true;
        var statistics = isPersonal
            ? null
            : dataset
                ?.Statistics.FirstOrDefault(split => split.Split == "train")
                ?.Columns.FirstOrDefault(column => column.Column == field.Name);
        if (field.Kind is FieldKind.Tensor)
            return Template(field, Median(statistics) ?? 0);
        if (
            statistics is null
            || PersonalValues.AreIn(field.Name, statistics.Values.Select(each => each.Value))
        )
            return "";

        var frequent = statistics.Values is [{ Value: { Length: <= MaxTextLength } value }, ..]
            ? value
            : "";
        return (field.Kind, Median(statistics)) switch
        {
            (FieldKind.Boolean, _) => frequent switch
            {
                "0" => "false",
                "1" => "true",
                _ => frequent,
            },
            (FieldKind.Category, _) when statistics.Values is [{ Count: < MinCategoryRows }, ..] =>
                "",
            (FieldKind.Category, _) when !field.Input.Values.Contains(frequent) => field
                .Input
                .Values[0],
            (FieldKind.Date, { } median) => DatasetDates.Format((long)median),
            (FieldKind.Number or FieldKind.Integral, { } median) => Format(median),
            _ => frequent,
        };
    }

    private static double? Median(ColumnStatistics? statistics) =>
        statistics?.Quantiles is [.., var last] points
            ? points.First(point => 2 * point.Rank >= last.Rank).Value
            : null;

    private static string Format(double value) =>
        value.ToString(double.IsInteger(value) ? "F0" : "G7", CultureInfo.InvariantCulture);

    /// <summary>Returns nested arrays of the field's shape; empty if there would be too many elements to edit.</summary>
    private static string Template(InputField field, double value)
    {
        long[] shape = [.. field.Shape.Select(size => size < 0 ? 1 : size)];
        if (shape.Aggregate(1.0, (product, size) => product * size) > MaxElements)
            return "";

        var element = field.Input.Datatype switch
        {
            "BYTES" => "\"\"",
            "BOOL" => "false",
            _ => Format(value),
        };
        return Enumerable
            .Reverse(shape)
            .Aggregate(element, (inner, size) =>
                $"[{string.Join(", ", Enumerable.Repeat(inner, (int)size))}]"
            );
    }
}
