using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;

namespace OrleansMl.TestSupport.Datasets;

/// <summary>The shard port for tests that never read or write a dataset's rows.</summary>
public sealed class NoShards : IDatasetShards
{
    /// <inheritdoc/>
    public IEnumerable<DatasetBatch> ReadRows(
        string path,
        IReadOnlyList<DatasetColumn> columns,
        long skip,
        long take,
        bool withLines = false
    ) => throw new NotSupportedException("This test has no shards.");

    /// <inheritdoc/>
    public long Write(
        string path,
        IReadOnlyList<DatasetColumn> schema,
        IEnumerable<DatasetBatch> batches
    ) => throw new NotSupportedException("This test has no shards.");

    /// <inheritdoc/>
    public Task<DatasetShard> StoreAsync(
        IReadOnlyList<DatasetColumn> schema,
        IEnumerable<DatasetBatch> batches,
        CancellationToken cancellationToken
    ) => throw new NotSupportedException("This test has no shards.");
}
