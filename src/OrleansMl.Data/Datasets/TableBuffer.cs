using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Data.Datasets;

/// <summary>Reusable arrays for a bounded number of rows.</summary>
internal sealed class TableBuffer
{
    public TableBuffer(IReadOnlyList<DatasetColumn> schema, int capacity)
    {
        Capacity = capacity;
        Columns = [.. schema.Select(c => Create(c, capacity))];
    }

    public int Capacity { get; }

    public IReadOnlyList<ColumnBatch> Columns { get; }

    /// <summary>Returns the row count that fits the batch byte limit, at least 1.</summary>
    public static int CapacityFor(IReadOnlyList<DatasetColumn> schema, DataOptions options)
    {
        // A string counts as a reference here; its characters are counted as they are read.
        var bytes = schema.Sum(c => (long)Math.Max(ShardSchema.FixedLength(c), sizeof(long)));
        return (int)
            Math.Clamp(options.MaxBytesPerBatch / Math.Max(1, bytes), 1, options.RowsPerBatch);
    }

    private static ColumnBatch Create(DatasetColumn column, int rows) =>
        column.Kind switch
        {
            ColumnKind.Number => new ColumnBatch { Numbers = new double[rows] },
            ColumnKind.Integer or ColumnKind.Date => new ColumnBatch
            {
                Integers = new long[rows],
                Missing = new bool[rows],
            },
            ColumnKind.Boolean => new ColumnBatch
            {
                Booleans = new bool[rows],
                Missing = new bool[rows],
            },
            ColumnKind.Text or ColumnKind.ImageFile => new ColumnBatch
            {
                Texts = new string?[rows],
            },
            ColumnKind.Tensor => ColumnBatch.Of(column.Kind, rows),
            ColumnKind.Image => new ColumnBatch
            {
                Pixels = new byte[rows * ShardSchema.Width(column)],
            },
            _ => new ColumnBatch { Vectors = new float[rows * ShardSchema.Width(column)] },
        };
}
