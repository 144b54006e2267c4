using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Validation;

namespace OrleansMl.Services.Datasets;

/// <summary>Reads a dataset for a check before training or scoring, which runs on a thread of its own and may block.</summary>
public sealed class BlockingRowReader(ILocalArtifacts artifacts, IDatasetReader reader)
{
    /// <summary>Finds the <see cref="ImplausibleLabels"/> in some target columns.</summary>
    internal Task<IReadOnlyList<ImplausibleLabels>> FindImplausibleAsync(
        IEnumerable<string> targets,
        DatasetManifest dataset,
        CancellationToken cancellationToken
    ) =>
        DedicatedThread.RunAsync(
            () =>
                ImplausibleLabels.Find(targets, dataset, columns =>
                    Read(dataset, columns, cancellationToken)
                ),
            cancellationToken
        );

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
