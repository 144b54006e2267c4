using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Services.Training;

/// <summary>Reads a dataset for a check before training, which runs on a thread of its own and may block.</summary>
public sealed class BlockingRowReader(ILocalArtifacts artifacts, IDatasetReader reader)
{
    /// <summary>Streams some columns of all rows.</summary>
    internal IEnumerable<DatasetBatch> Read(
        DatasetManifest dataset,
        IReadOnlyList<string> columns,
        CancellationToken cancellationToken
    )
    {
        foreach (var shard in dataset.Shards)
        {
            using var file = artifacts
                .AcquireAsync(shard.Artifact, cancellationToken)
                .GetAwaiter()
                .GetResult();
            foreach (var batch in reader.ReadShard(file.Path, dataset.Schema, columns))
            {
                cancellationToken.ThrowIfCancellationRequested();
                yield return batch;
            }
        }
    }
}
