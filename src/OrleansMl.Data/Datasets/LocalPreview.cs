using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Data.Datasets;

/// <summary>Reads local shards into the rows that a client gets from a dataset's preview.</summary>
public static class LocalPreview
{
    /// <summary>Reads all rows in order, on demand.</summary>
    /// <param name="manifest">The dataset version.</param>
    /// <param name="shardPaths">The local paths of its shards, in their order.</param>
    public static IEnumerable<DatasetPreviewRow> Read(
        DatasetManifest manifest,
        IReadOnlyList<string> shardPaths
    ) =>
        manifest
            .Shards.Zip(shardPaths, (shard, path) =>
                ShardPreview.Read(path, manifest.Schema, 0, shard.Rows)
            )
            .SelectMany(rows => rows);
}
