using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Increments.Rows;

/// <summary>Reads single blocks of a job's dataset, so that an update's cost does not grow with the old rows.</summary>
/// <param name="since">The dataset version after which rows are new; null if all are.</param>
/// <param name="heartbeat">Called for each batch; may throw to stop.</param>
internal sealed class BlockReader(
    IDatasetReader reader,
    TrainingJob job,
    int? since,
    Action heartbeat
)
{
    private readonly RunIndex _runs = new(job.Dataset.Shards);
    private readonly Dictionary<string, int> _classCodes = new(StringComparer.Ordinal);

    public IReadOnlyList<RowBlock> Blocks { get; } = RowBlock.Of(job.Dataset, since);

    /// <summary>Returns whether a block was added after the start version's rows.</summary>
    public bool IsAppended(RowBlock block) => _runs.At(block.Position).SinceVersion > since;

    /// <summary>Reads the rows of some blocks that have every target.</summary>
    public List<ScannedRow> Scan(IEnumerable<RowBlock> blocks, ModelPlan model)
    {
        var targets = TableFiller.TargetColumns(model);
        var time = job.Dataset.Splits.Time;
        List<string> columns = time is null ? targets : [.. targets, time];
        List<ScannedRow> rows = [];
        foreach (var block in blocks)
        {
            foreach (var (first, batch) in Read(block, columns))
            {
                for (var row = 0; row < batch.Rows; row++)
                {
                    if (block.Contains(first + row) && IsLabeled(batch, targets.Count, row))
                        rows.Add(
                            new(
                                first + row,
                                _runs.At(first + row).SinceVersion,
                                batch.Splits[row],
                                time is null
                                    ? 0
                                    : TableColumnWriter.TimeKey(batch.Columns[^1], row),
                                TargetOf(model.Heads[0], batch.Columns[0], row)
                            )
                        );
                }
            }
        }
        return rows;
    }

    /// <summary>Reads the batches that hold some rows, each with the position of its first row.</summary>
    /// <param name="positions">The rows, ascending.</param>
    /// <param name="columns">The columns of each batch.</param>
    public IEnumerable<(long First, DatasetBatch Batch)> Read(
        long[] positions,
        IReadOnlyList<string> columns
    ) =>
        Blocks
            .Where(block => block.ContainsAny(positions))
            .SelectMany(block => Read(block, columns));

    private IEnumerable<(long First, DatasetBatch Batch)> Read(
        RowBlock block,
        IReadOnlyList<string> columns
    )
    {
        var path = job.ShardPaths[block.Shard];
        foreach (
            var (first, batch) in reader.ReadRange(
                path,
                job.Dataset.Schema,
                columns,
                block.Skip,
                block.Rows
            )
        )
        {
            heartbeat();
            yield return (block.Position - block.Skip + first, batch);
        }
    }

    private static bool IsLabeled(DatasetBatch batch, int targets, int row)
    {
        for (var i = 0; i < targets; i++)
        {
            if (TableColumnWriter.IsMissing(batch.Columns[i], row))
                return false;
        }
        return true;
    }

    private double TargetOf(HeadPlan head, ColumnBatch column, int row)
    {
        if (head.Type is FeatureType.Number)
            return TableColumnWriter.RawNumber(column, row);

        var label = RowChoice.ClassOf(head, column, row);
        _classCodes.TryAdd(label, _classCodes.Count);
        return _classCodes[label];
    }
}
