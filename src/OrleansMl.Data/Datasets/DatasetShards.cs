using Microsoft.Extensions.Options;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Operations;

namespace OrleansMl.Data.Datasets;

/// <summary>Writes through a temporary file, one row group per batch.</summary>
internal sealed class DatasetShards(IArtifactStore store, IOptions<DataOptions> options)
    : IDatasetShards,
        IDatasetShardWriter
{
    public IEnumerable<DatasetBatch> ReadRows(
        string path,
        IReadOnlyList<DatasetColumn> columns,
        long skip,
        long take,
        bool withLines = false
    ) => ShardReader.Read(path, columns, skip, take, withLines);

    public long Write(
        string path,
        IReadOnlyList<DatasetColumn> schema,
        IEnumerable<DatasetBatch> batches
    ) => Write(path, schema, batches, null);

    public Task<DatasetShard> StoreAsync(
        IReadOnlyList<DatasetColumn> schema,
        IEnumerable<DatasetBatch> batches,
        CancellationToken cancellationToken
    ) => StoreAsync(schema, batches, null, cancellationToken);

    public async Task<WrittenShard> WriteAsync(
        IReadOnlyList<DatasetColumn> schema,
        DatasetBatch rows,
        CancellationToken cancellationToken
    )
    {
        var statistics = new DatasetStatistics(schema, options.Value.StatisticsLimits);
        var shard = await StoreAsync(schema, [rows], statistics, cancellationToken);
        return new WrittenShard(
            [.. schema.Select((c, i) => c with { Nullable = statistics.HasMissing(i) })],
            shard,
            statistics.ToStatistics()
        );
    }

    private static long Write(
        string path,
        IReadOnlyList<DatasetColumn> schema,
        IEnumerable<DatasetBatch> batches,
        DatasetStatistics? statistics
    )
    {
        using var remaining = batches.GetEnumerator();
        var hasBatch = remaining.MoveNext();
        var withLines = batches is IReadOnlyCollection<DatasetBatch> all
            ? all.All(batch => batch.Lines is not null)
            : hasBatch && remaining.Current.Lines is not null;

        using var writer = new ShardWriter(path, schema, withLines);
        for (; hasBatch; hasBatch = remaining.MoveNext())
        {
            statistics?.Add(remaining.Current);
            writer.Write(remaining.Current);
        }
        writer.Close();
        return writer.Rows;
    }

    private async Task<DatasetShard> StoreAsync(
        IReadOnlyList<DatasetColumn> schema,
        IEnumerable<DatasetBatch> batches,
        DatasetStatistics? statistics,
        CancellationToken cancellationToken
    )
    {
        using var directory = new ImportDirectory(
            options.Value.TemporaryDirectory ?? Path.GetTempPath()
        );
        var path = Path.Combine(directory.Path, "0.parquet");
        var rows = await DedicatedThread.RunAsync(
            () => Write(path, schema, batches, statistics),
            cancellationToken
        );
        await using var file = File.OpenRead(path);
        var stored = await store.PutAsync(file, cancellationToken);
        return new DatasetShard
        {
            Artifact = stored.Id,
            Rows = rows,
            Bytes = stored.Bytes,
            SinceVersion = 0,
        };
    }
}
