using System.Globalization;
using OrleansMl.Core.Datasets;
using static System.FormattableString;

namespace OrleansMl.Core.Reports.Robustness;

/// <summary>Reads and writes single elements of a column.</summary>
internal static class ColumnElements
{
    /// <summary>Returns an element of a column of numbers, integers or vectors; NaN if it is missing.</summary>
    public static double Number(ColumnBatch column, int index)
    {
        if (column.Vectors is { } vectors)
            return vectors[index];
        if (column.Numbers is { } numbers)
            return numbers[index];
        return column.Missing?[index] is true ? double.NaN : column.Integers![index];
    }

    /// <summary>Sets an element of a column of numbers, integers or vectors.</summary>
    public static void SetNumber(ColumnBatch column, int index, double value)
    {
        if (column.Vectors is { } vectors)
            vectors[index] = (float)value;
        else if (column.Numbers is { } numbers)
            numbers[index] = value;
        else
            column.Integers![index] = (long)Math.Round(value);
    }

    /// <summary>Returns a single value as text; null if it is missing.</summary>
    public static string? Text(ColumnBatch column, int row) =>
        column switch
        {
            { Missing: { } missing } when missing[row] => null,
            { Texts: { } texts } => texts[row],
            { Booleans: { } booleans } => booleans[row] ? "true" : "false",
            { Integers: { } integers } => $"{integers[row]}",
            _ => double.IsNaN(column.Numbers![row]) ? null : Invariant($"{column.Numbers[row]:R}"),
        };

    /// <summary>Sets a single value that <see cref="Text"/> returned.</summary>
    public static void SetText(ColumnBatch column, int row, string value)
    {
        if (column.Missing is { } missing)
            missing[row] = false;

        if (column.Texts is { } texts)
            texts[row] = value;
        else if (column.Booleans is { } booleans)
            booleans[row] = value == "true";
        else if (column.Integers is { } integers)
            integers[row] = long.Parse(value, CultureInfo.InvariantCulture);
        else
            column.Numbers![row] = double.Parse(value, CultureInfo.InvariantCulture);
    }

    /// <summary>Splits a text at white space.</summary>
    public static string[] Words(string? text) =>
        text?.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries) ?? [];
}
