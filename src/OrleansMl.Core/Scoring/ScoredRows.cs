using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Core.Scoring;

/// <summary>Rows of a batch with the model's predictions.</summary>
internal sealed record ScoredRows(
    DatasetBatch Batch,
    int[] Rows,
    IReadOnlyList<InferenceTensor> Outputs,
    PredictionId? Id = null
)
{
    /// <summary>Builds a batch of the kept columns and output columns, preserving each row's split.</summary>
    public DatasetBatch ToBatch(ScoringPlan plan) =>
        new(
            Rows.Length,
            Array.ConvertAll(Rows, row => Batch.Splits[row]),
            [
                .. plan.Kept.Select(
                    (column, i) => Take(Batch.Columns[plan.Rows.Columns.Count + i], column)
                ),
                .. plan.Outputs.ToColumns(Outputs, Rows.Length),
                .. IdColumns(),
            ]
        );

    /// <summary>Builds one batch from several. A batch is stored as a Parquet row group, and small groups are slow to write and to read.</summary>
    public static DatasetBatch Join(IEnumerable<ScoredRows> parts, ScoringPlan plan)
    {
        var batches = parts.Select(part => part.ToBatch(plan)).ToList();
        return new DatasetBatch(
            batches.Sum(batch => batch.Rows),
            [.. batches.SelectMany(batch => batch.Splits)],
            [
                .. plan.Schema.Select(
                    (_, i) => ColumnBatch.Join(batches.ConvertAll(batch => batch.Columns[i]))
                ),
            ]
        );
    }

    private ColumnBatch[] IdColumns() =>
        Id is { } id
            ?
            [
                new() { Texts = [.. Enumerable.Repeat(id.ToString(), Rows.Length)] },
                new() { Integers = [.. Rows.Select((_, position) => (long)position)] },
            ]
            : [];

    private ColumnBatch Take(ColumnBatch values, DatasetColumn column)
    {
        var width = column.Shape.Aggregate(1, (product, d) => product * d);
        return new ColumnBatch
        {
            Numbers = Take(values.Numbers, 1),
            Integers = Take(values.Integers, 1),
            Booleans = Take(values.Booleans, 1),
            Texts = Take(values.Texts, 1),
            Pixels = Take(values.Pixels, width),
            Vectors = Take(values.Vectors, width),
            Tensors = Take(values.Tensors, 1),
            Missing = Take(values.Missing, 1),
        };
    }

    private T[]? Take<T>(T[]? values, int width)
    {
        if (values is null)
            return null;
        var taken = new T[Rows.Length * width];
        for (var i = 0; i < Rows.Length; i++)
            values.AsSpan(Rows[i] * width, width).CopyTo(taken.AsSpan(i * width));
        return taken;
    }
}
