using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Datasets.Splitting;

/// <summary>Splits stored rows by their time and group columns. Implemented by OrleansMl.Data.</summary>
public interface IDatasetResplitter
{
    /// <summary>
    /// Assigns every row to its split and rewrites the shards in which a split changed. Shards keep their rows, their
    /// order and their versions.
    /// </summary>
    /// <param name="schema">The columns of the new version.</param>
    /// <param name="policy">A policy for which <see cref="SplitColumns.DecideSplits"/> holds. Its boundaries only move forward.</param>
    /// <param name="parent">The version that is appended to; null if <paramref name="added"/> holds all rows.</param>
    /// <param name="added">The other shards. The splits stored in them are ignored.</param>
    /// <param name="cancellationToken">Cancels the work. Garbage collection deletes shards that were already stored.</param>
    Task<ResplitResult> ResplitAsync(
        IReadOnlyList<DatasetColumn> schema,
        SplitPolicy policy,
        DatasetManifest? parent,
        IReadOnlyList<DatasetShard> added,
        CancellationToken cancellationToken
    );
}
