using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets.Shards;

namespace OrleansMl.Core.Datasets.Lakes;

/// <summary>Finds a dataset's rows again in the files of a sync. Implemented by OrleansMl.Data.</summary>
public interface IRowMatcher
{
    /// <summary>Pairs equal rows, each at most once and in order. Returns null if no row is stale and the files add no column.</summary>
    /// <param name="request">The append of all files.</param>
    /// <param name="stale">The rows to look for, with the columns of their shards.</param>
    Task<RowMatch?> MatchAsync(
        DatasetImportRequest request,
        IReadOnlyList<(ShardRange Rows, IReadOnlyList<DatasetColumn> Schema)> stale,
        CancellationToken cancellationToken
    );

    /// <summary>Returns, for each stored shard, the rows whose key is also that of an added row; null for a shard without any.</summary>
    Task<IReadOnlyList<RowSet?>> MatchKeysAsync(
        IReadOnlyList<DatasetShard> stored,
        IReadOnlyList<DatasetShard> added,
        IReadOnlyList<DatasetColumn> key,
        CancellationToken cancellationToken
    );
}
