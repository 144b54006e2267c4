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
            Array.Copy(values, Rows[i] * width, taken, i * width, width);
        return taken;
    }
}
