using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Arrays;

namespace OrleansMl.Core.Labeling;

/// <summary>Formats a row's values for people.</summary>
public static class RowText
{
    private const int MaxElements = 8;

    /// <summary>Returns a value of any column but an image; null if it is missing.</summary>
    public static string? Of(DatasetColumn column, ColumnBatch values, int row)
    {
        ArgumentNullException.ThrowIfNull(column);
        ArgumentNullException.ThrowIfNull(values);

        if (values.Numbers is { } numbers)
            return double.IsNaN(numbers[row])
                ? null
                : numbers[row].ToString(CultureInfo.InvariantCulture);
        if (values.Tensors?[row] is { } cell)
            return TensorText.Format(cell, MaxElements);
        if (values.Vectors is not { } vectors)
            return CategoryText.Of(column, values, row);

        var length = column.Shape[0];
        var elements = vectors
            .Skip(row * length)
            .Take(Math.Min(length, MaxElements))
            .Select(element => element.ToString("G4", CultureInfo.InvariantCulture));
        return $"[{string.Join(", ", elements)}{(length > MaxElements ? ", …" : "")}]";
    }

    /// <summary>Cuts a text to a length, never inside a character, and marks the cut with an ellipsis.</summary>
    public static string Shorten(string text, int length)
    {
        ArgumentNullException.ThrowIfNull(text);
        if (text.Length <= length)
            return text;
        return $"{text[..(char.IsHighSurrogate(text[length - 1]) ? length - 1 : length)]}…";
    }
}
