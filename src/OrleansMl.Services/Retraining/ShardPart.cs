using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Services.Retraining;

/// <summary>A stored shard on its way into a new dataset version.</summary>
/// <param name="Schema">The shard's columns.</param>
internal sealed record ShardPart(DatasetShard Shard, IReadOnlyList<DatasetColumn> Schema)
{
    /// <summary>Changes the rows, which already have the new version's columns; null to keep them.</summary>
    public Func<DatasetBatch, DatasetBatch>? Change { get; init; }

    public static IEnumerable<ShardPart> Of(DatasetManifest? dataset) =>
        dataset?.Shards.Select(shard => new ShardPart(shard, dataset.Schema)) ?? [];
}
