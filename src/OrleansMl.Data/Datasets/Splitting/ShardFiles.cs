using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Operations;

namespace OrleansMl.Data.Datasets.Splitting;

/// <summary>Fetches shards when they are needed, and reads and writes them off the thread pool.</summary>
/// <param name="directory">A folder for one file at a time.</param>
internal sealed class ShardFiles(
    ILocalArtifacts artifacts,
    IShardSink sink,
    string directory,
    CancellationToken cancellationToken
)
{
    /// <summary>Passes some columns of a shard to a callback, a batch at a time.</summary>
    public async Task ReadAsync(
        DatasetShard shard,
        IReadOnlyList<DatasetColumn> columns,
        Action<DatasetBatch> read
    )
    {
        using var file = await artifacts.AcquireAsync(shard.Artifact, cancellationToken);
        await DedicatedThread.RunAsync(
            () =>
            {
                foreach (var batch in Read(ShardReader.Read(file.Path, columns, 0, long.MaxValue)))
                    read(batch);
                return shard;
            },
            cancellationToken
        );
    }

    /// <summary>Writes the rows of some shards to one file, and returns the first shard with that file.</summary>
    /// <param name="change">Changes each batch; null to copy the rows.</param>
    /// <param name="isSmallChange">Whether to store the file as its difference from the first shard's.</param>
    public async Task<DatasetShard> RewriteAsync(
        IReadOnlyList<DatasetShard> shards,
        IReadOnlyList<DatasetColumn> schema,
        Func<DatasetBatch, DatasetBatch>? change = null,
        bool isSmallChange = false
    )
    {
        var path = Path.Combine(directory, "rewritten.parquet");
        List<IArtifactLease> leases = [];
        try
        {
            foreach (var shard in shards)
                leases.Add(await artifacts.AcquireAsync(shard.Artifact, cancellationToken));
            await DedicatedThread.RunAsync(
                () => Write(leases.ConvertAll(lease => lease.Path)),
                cancellationToken
            );
        }
        finally
        {
            leases.ForEach(lease => lease.Dispose());
        }

        await using var file = new FileStream(
            path,
            FileMode.Open,
            FileAccess.Read,
            FileShare.None,
            1,
            FileOptions.Asynchronous | FileOptions.SequentialScan | FileOptions.DeleteOnClose
        );
        var (id, bytes) = isSmallChange
            ? await sink.StoreChangedAsync(file, shards[0].Artifact, cancellationToken)
            : await sink.StoreAsync(file, cancellationToken);
        return shards[0] with { Artifact = id, Bytes = bytes };

        long Write(List<string> sources)
        {
            var withLines = sources.Exists(HasLines);
            var batches = sources
                .SelectMany(source => Read(ShardReader.ReadRowGroups(source, schema, withLines)))
                .Select(batch =>
                    withLines ? batch with { Lines = batch.Lines ?? new long[batch.Rows] } : batch
                );

            using var writer = new ShardWriter(path, schema, withLines);
            foreach (var batch in sources.Count > 1 ? BatchRows.Coalesce(batches) : batches)
                writer.Write(change?.Invoke(batch) ?? batch);
            writer.Close();
            return writer.Rows;
        }
    }

    private static bool HasLines(string path) =>
        ShardReader.Read(path, [], skip: 0, take: 1, withLines: true).First().Lines is not null;

    private IEnumerable<DatasetBatch> Read(IEnumerable<DatasetBatch> batches)
    {
        foreach (var batch in batches)
        {
            cancellationToken.ThrowIfCancellationRequested();
            yield return batch;
        }
    }
}
