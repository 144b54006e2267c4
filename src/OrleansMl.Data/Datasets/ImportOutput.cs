using OrleansMl.Contracts.Datasets.Shards;
using OrleansMl.Core.Datasets.Images;

namespace OrleansMl.Data.Datasets;

/// <summary>A message from an import's reading thread to the task that stores its files.</summary>
internal abstract record ImportOutput
{
    /// <summary>A finished shard file.</summary>
    public sealed record Shard(string Path, long Rows) : ImportOutput
    {
        /// <summary>Null unless the rows are synced.</summary>
        public IReadOnlyList<RowRun>? Runs { get; init; }
    }

    /// <summary>A finished pack of images.</summary>
    public sealed record Pack(LocalImagePack Files) : ImportOutput;

    /// <summary>Discards the earlier shards, because the rows are read again. Packs stay valid.</summary>
    public sealed record Restart : ImportOutput;
}
