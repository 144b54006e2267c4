using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Datasets.Export;

/// <summary>Filters the rows of a batch.</summary>
public static class BatchRows
{
    /// <summary>Copies the rows that satisfy a predicate on their index.</summary>
    public static DatasetBatch Where(
        DatasetBatch batch,
        IReadOnlyList<DatasetColumn> schema,
        Func<int, bool> keeps
    )
    {
        ArgumentNullException.ThrowIfNull(batch);
        int[] rows = [.. Enumerable.Range(0, batch.Rows).Where(keeps)];
        var columns = batch.Columns.Zip(
            schema,
            (values, column) => Copy(values, rows, column.Shape.Aggregate(1, (a, b) => a * b))
        );
        return new DatasetBatch(rows.Length, Copy(batch.Splits, rows)!, [.. columns])
        {
            Lines = Copy(batch.Lines, rows),
            File = batch.File,
        };
    }

    private static ColumnBatch Copy(ColumnBatch values, int[] rows, int width) =>
        new()
        {
            Numbers = Copy(values.Numbers, rows),
            Integers = Copy(values.Integers, rows),
            Booleans = Copy(values.Booleans, rows),
            Texts = Copy(values.Texts, rows),
            Tensors = Copy(values.Tensors, rows),
            Missing = Copy(values.Missing, rows),
            Pixels = Copy(values.Pixels, rows, width),
            Vectors = Copy(values.Vectors, rows, width),
        };

    private static T[]? Copy<T>(T[]? values, int[] rows, int width = 1)
    {
        if (values is null)
            return null;

        var copy = new T[rows.Length * width];
        for (var i = 0; i < rows.Length; i++)
        {
            if (width == 1)
                copy[i] = values[rows[i]];
            else
                Array.Copy(values, rows[i] * width, copy, i * width, width);
        }
        return copy;
    }
}
