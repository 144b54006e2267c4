using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Datasets.Export;

/// <summary>Filters, cuts and joins the rows of batches.</summary>
public static class BatchRows
{
    /// <summary>The rows of a row group in an imported shard.</summary>
    private const int MaxJoinedRows = 8_192;
    private const long MaxJoinedElements = 1 << 20;

    /// <summary>Returns consecutive rows of a batch whose arrays are no longer than its rows.</summary>
    public static DatasetBatch Slice(DatasetBatch batch, int start, int rows)
    {
        ArgumentNullException.ThrowIfNull(batch);
        if (rows == batch.Rows)
            return batch;

        var range = start..(start + rows);
        return new DatasetBatch(
            rows,
            batch.Splits[range],
            [.. batch.Columns.Select(values => values.Slice(start, rows, batch.Rows))]
        )
        {
            Lines = batch.Lines?[range],
            File = batch.File,
        };
    }

    /// <summary>Cuts batches into slices of at most a number of rows.</summary>
    public static IEnumerable<DatasetBatch> Limit(IEnumerable<DatasetBatch> batches, int maxRows) =>
        from batch in batches
        from part in Enumerable.Range(0, ((batch.Rows - 1) / maxRows) + 1)
        select Slice(batch, part * maxRows, Math.Min(maxRows, batch.Rows - (part * maxRows)));

    /// <summary>Joins small neighbors that come from the same file, because each batch becomes a row group.</summary>
    /// <param name="batches">Batches that were read from shards with the same columns. Either all have lines, or none.</param>
    public static IEnumerable<DatasetBatch> Coalesce(IEnumerable<DatasetBatch> batches)
    {
        List<DatasetBatch> waiting = [];
        var rows = 0;
        var elements = 0L;
        foreach (var batch in batches)
        {
            rows += batch.Rows;
            elements += CountElements(batch);
            if (
                waiting is [var first, ..]
                && (
                    rows > MaxJoinedRows || elements > MaxJoinedElements || first.File != batch.File
                )
            )
            {
                yield return Join(waiting);
                waiting.Clear();
                rows = batch.Rows;
                elements = CountElements(batch);
            }
            waiting.Add(batch);
        }
        if (waiting.Count > 0)
            yield return Join(waiting);
    }

    /// <summary>Copies the rows that satisfy a predicate on their index.</summary>
    public static DatasetBatch Where(
        DatasetBatch batch,
        IReadOnlyList<DatasetColumn> schema,
        Func<int, bool> keeps
    )
    {
        ArgumentNullException.ThrowIfNull(batch);
        return Take(batch, schema, [.. Enumerable.Range(0, batch.Rows).Where(keeps)]);
    }

    /// <summary>Copies the rows at some indexes, in that order.</summary>
    public static DatasetBatch Take(
        DatasetBatch batch,
        IReadOnlyList<DatasetColumn> schema,
        int[] rows
    )
    {
        ArgumentNullException.ThrowIfNull(batch);
        var columns = batch.Columns.Zip(schema, (values, column) =>
            Copy(values, rows, column.Shape.Aggregate(1, (a, b) => a * b))
        );
        return new DatasetBatch(rows.Length, Copy(batch.Splits, rows)!, [.. columns])
        {
            Lines = Copy(batch.Lines, rows),
            File = batch.File,
        };
    }

    private static long CountElements(DatasetBatch batch) =>
        batch.Columns.Sum(values =>
            values.Pixels?.Length
            ?? values.Vectors?.Length
            ?? values.Tensors?.Sum(cell => (long?)cell?.Length)
            ?? batch.Rows
        );

    private static DatasetBatch Join(List<DatasetBatch> batches) =>
        batches is [var only]
            ? only
            : new(
                batches.Sum(batch => batch.Rows),
                [.. batches.SelectMany(batch => batch.Splits)],
                [
                    .. batches[0]
                        .Columns.Select(
                            (_, i) =>
                                ColumnBatch.Join(batches.ConvertAll(batch => batch.Columns[i]))
                        ),
                ]
            )
            {
                Lines = batches[0].Lines is null
                    ? null
                    : [.. batches.SelectMany(batch => batch.Lines!)],
                File = batches[0].File,
            };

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
