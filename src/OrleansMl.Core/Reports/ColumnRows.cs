using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Core.Reports;

/// <summary>Copies rows out of a column.</summary>
public static class ColumnRows
{
    /// <summary>Returns the number of elements per row: 1, except for images and vectors.</summary>
    public static int WidthOf(DatasetColumn column)
    {
        ArgumentNullException.ThrowIfNull(column);
        return column.Shape.Aggregate(1, (product, length) => product * Math.Abs(length));
    }

    /// <summary>Copies some rows, given by their positions, which may repeat.</summary>
    public static ColumnBatch Take(ColumnBatch values, DatasetColumn column, int[] rows)
    {
        ArgumentNullException.ThrowIfNull(values);
        var width = WidthOf(column);
        return new ColumnBatch
        {
            Numbers = Copy(values.Numbers, 1),
            Integers = Copy(values.Integers, 1),
            Booleans = Copy(values.Booleans, 1),
            Texts = Copy(values.Texts, 1),
            Tensors = Copy(values.Tensors, 1),
            Missing = Copy(values.Missing, 1),
            Pixels = Copy(values.Pixels, width),
            Vectors = Copy(values.Vectors, width),
        };

        T[]? Copy<T>(T[]? all, int elements) => all is null ? null : Take(all, elements, rows);
    }

    /// <summary>Copies some rows of an array that has <paramref name="width"/> elements per row.</summary>
    public static T[] Take<T>(T[] values, int width, int[] rows)
    {
        ArgumentNullException.ThrowIfNull(values);
        ArgumentNullException.ThrowIfNull(rows);
        var taken = new T[rows.Length * width];
        for (var i = 0; i < rows.Length; i++)
        {
            if (width == 1)
                taken[i] = values[rows[i]];
            else
                Array.Copy(values, rows[i] * width, taken, i * width, width);
        }
        return taken;
    }
}
