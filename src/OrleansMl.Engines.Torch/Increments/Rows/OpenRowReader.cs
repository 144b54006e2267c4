using OrleansMl.Contracts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Outcomes;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Updates.Values;

namespace OrleansMl.Engines.Torch.Increments.Rows;

/// <summary>Reads the open rows of an update as if they followed the rows of its dataset.</summary>
/// <param name="heartbeat">Called for each batch; may throw to stop.</param>
internal sealed class OpenRowReader(IDatasetReader reader, TrainingJob job, Action heartbeat)
{
    /// <summary>Older open rows would hardly weigh in a correction.</summary>
    private const int MaxRows = 200_000;

    /// <summary>Returns the newest rows that have a weight and labels that the model knows, oldest first. Their time is that of their prediction.</summary>
    /// <exception cref="InvalidInputException">A weight is negative or infinite.</exception>
    public List<(ScannedRow Row, double Weight)> Scan(ModelPlan model)
    {
        var targets = TableFiller.TargetColumns(model);
        var classes = model
            .Heads.Where(head => head.Type is FeatureType.Category)
            .Select(head => (Head: head, Known: Vocabulary.Of(head.Classes)))
            .ToList();
        var batches = Read([.. targets, OutcomeSource.TimeColumn, OutcomeSource.WeightColumn]);
        return [.. batches.SelectMany(each => RowsOf(each.First, each.Batch)).TakeLast(MaxRows)];

        IEnumerable<(ScannedRow, double)> RowsOf(long first, DatasetBatch batch) =>
            from row in Enumerable.Range(0, batch.Rows)
            let weight = WeightOf(batch.Columns[^1], row)
            where weight > 0 && IsLearnable(batch, row)
            let time = TableColumnWriter.TimeKey(batch.Columns[^2], row)
            select (
                new ScannedRow(first + row, job.Dataset.Id.Version, DatasetSplits.Train, time, 0),
                weight
            );

        // A new class waits until it is mature, because the stable model has no score for it.
        bool IsLearnable(DatasetBatch batch, int row) =>
            !batch.Columns.Take(targets.Count).Any(cells => TableColumnWriter.IsMissing(cells, row))
            && classes.TrueForAll(each =>
                each.Known.Find(
                    RowChoice.ClassOf(
                        each.Head,
                        batch.Columns[targets.IndexOf(each.Head.Column)],
                        row
                    )
                )
                    is not null
            );
    }

    /// <summary>Reads the columns of a table. <see cref="Scan"/> has returned the weights, so their column is left empty.</summary>
    public IEnumerable<(long First, DatasetBatch Batch)> ReadUnweighted(
        IReadOnlyList<string> columns
    ) => Read([.. columns.Select(name => name == OutcomeSource.WeightColumn ? null : name)]);

    /// <summary>Reads batches with the positions of their first rows. A column that the rows lack is missing in all of them.</summary>
    private IEnumerable<(long First, DatasetBatch Batch)> Read(IReadOnlyList<string?> columns)
    {
        var (open, paths) = job.OpenRows!;
        List<string> stored =
        [
            .. open.Schema.Select(column => column.Name).Where(columns.Contains),
        ];
        var first = job.Dataset.Rows;
        foreach (var batch in paths.SelectMany(path => reader.ReadShard(path, open.Schema, stored)))
        {
            heartbeat();
            var cells = columns.Select(name =>
                stored.FindIndex(each => each == name) is >= 0 and var index
                    ? batch.Columns[index]
                    : ColumnBatch.OfMissing(Contracts.Datasets.ColumnKind.Number, batch.Rows)
            );
            yield return (first, batch with { Columns = [.. cells] });
            first += batch.Rows;
        }
    }

    private double WeightOf(ColumnBatch weights, int row) =>
        RowScaleLoader.OutcomeWeightOf(weights, row) is var weight
        && weight is >= 0 and < float.MaxValue
            ? weight
            : throw new InvalidInputException(
                $"open_rows: expected weights of at least 0 in '{OutcomeSource.WeightColumn}' of {job.OpenRows!.Dataset.Id}, got {weight}."
            );
}
