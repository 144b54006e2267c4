using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Outcomes;

namespace OrleansMl.Retraining.Core.Backtests;

/// <summary>The shards of a replay's datasets. They stay in memory, because each of hundreds of cycles reads them several times.</summary>
public sealed class ReplayShards : IDatasetReader
{
    private readonly Dictionary<
        string,
        (IReadOnlyList<DatasetColumn> Schema, DatasetBatch Rows)
    > _shards = [];
    private long _added;

    /// <inheritdoc/>
    public IEnumerable<DatasetBatch> ReadShard(
        string path,
        IReadOnlyList<DatasetColumn> schema,
        IReadOnlyList<string> columns,
        bool withLines = false
    ) => ReadRange(path, schema, columns, 0, long.MaxValue).Select(read => read.Batch);

    /// <inheritdoc/>
    public IEnumerable<(long First, DatasetBatch Batch)> ReadRange(
        string path,
        IReadOnlyList<DatasetColumn> schema,
        IReadOnlyList<string> columns,
        long skip,
        long take
    ) =>
        Read(
                path,
                [.. columns.Select(name => schema.First(column => column.Name == name))],
                skip,
                take
            )
            .Select((batch, index) => (skip + ((long)index * ShardRuns.BlockRows), batch));

    internal static string PathOf(DatasetShard shard) => shard.Artifact.Hex;

    internal static IReadOnlyList<string> PathsOf(DatasetManifest dataset) =>
        [.. dataset.Shards.Select(PathOf)];

    /// <param name="version">The dataset version that adds the rows.</param>
    internal DatasetShard Add(IReadOnlyList<DatasetColumn> schema, DatasetBatch rows, int version)
    {
        var shard = new DatasetShard
        {
            Artifact = ArtifactId.Of(BitConverter.GetBytes(_added++)),
            Rows = rows.Rows,
            Bytes = (long)rows.Rows * schema.Count * sizeof(double),
            SinceVersion = version,
        };
        _shards[PathOf(shard)] = (schema, rows);
        return shard;
    }

    /// <summary>Releases the shards that none of these datasets has.</summary>
    internal void KeepOnly(IEnumerable<DatasetManifest> datasets)
    {
        foreach (var path in _shards.Keys.Except(datasets.SelectMany(PathsOf)).ToList())
            _shards.Remove(path);
    }

    internal IEnumerable<DatasetBatch> Read(
        ShardRange range,
        IReadOnlyList<DatasetColumn> columns
    ) => Read(PathOf(range.Shard), columns, range.Skip, range.Rows);

    /// <summary>Streams some columns of all rows of a dataset.</summary>
    internal IEnumerable<DatasetBatch> Read(
        DatasetManifest dataset,
        IReadOnlyList<string> columns
    ) => PathsOf(dataset).SelectMany(path => ReadShard(path, dataset.Schema, columns));

    /// <summary>Streams rows in batches of the size and form that a stored shard gives.</summary>
    internal IEnumerable<DatasetBatch> Read(
        string path,
        IReadOnlyList<DatasetColumn> columns,
        long skip,
        long take
    )
    {
        var (schema, rows) = _shards[path];
        var places = columns
            .Select(column => OutcomeColumns.IndexOf(schema, column.Name))
            .Where(place => place >= 0)
            .Distinct()
            .ToList();
        var stored = places.ConvertAll(place => schema[place]);
        var chosen = rows with { Columns = places.ConvertAll(place => rows.Columns[place]) };
        var end = skip + Math.Min(take, rows.Rows - skip);
        for (var start = skip; start < end; start += ShardRuns.BlockRows)
        {
            // A reader may change what it gets, and the slice of a whole batch is no copy.
            var count = (int)Math.Min(ShardRuns.BlockRows, end - start);
            var slice =
                count == rows.Rows
                    ? BatchRows.Where(chosen, stored, _ => true)
                    : BatchRows.Slice(chosen, (int)start, count);
            var batch = OutcomeBatches.Project(slice, stored, columns);
            yield return batch with
            {
                Columns = [.. batch.Columns.Zip(columns, WithMask)],
            };
        }
    }

    // Batches of one column are joined, so either all have a mask or none.
    private static ColumnBatch WithMask(ColumnBatch values, DatasetColumn column) =>
        (values.Integers?.Length ?? values.Booleans?.Length) is { } rows
            ? values with
            {
                Missing = column.Nullable ? values.Missing ?? new bool[rows] : null,
            }
            : values;
}
