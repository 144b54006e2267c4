using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Operations;

namespace OrleansMl.Services.Datasets;

/// <summary>Reads stored shards off the thread pool.</summary>
internal static class ShardReadingExtensions
{
    /// <summary>Passes a shard's rows with their lines to a callback, a batch at a time.</summary>
    public static async Task ReadAsync(
        this IDatasetShards shards,
        ILocalArtifacts artifacts,
        DatasetShard shard,
        IReadOnlyList<DatasetColumn> columns,
        Action<DatasetBatch> read,
        CancellationToken cancellationToken
    )
    {
        using var file = await artifacts.AcquireAsync(shard.Artifact, cancellationToken);
        await DedicatedThread.RunAsync(
            () =>
            {
                foreach (
                    var batch in shards.ReadRows(file.Path, columns, 0, shard.Rows, withLines: true)
                )
                {
                    cancellationToken.ThrowIfCancellationRequested();
                    read(batch);
                }
            },
            cancellationToken
        );
    }
}
