using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets.Images;
using OrleansMl.Core.Operations;

namespace OrleansMl.Data.Datasets.Images;

/// <summary>The images of the version that an import appends to.</summary>
internal sealed class KnownImages
{
    /// <summary>The hashes of the stored files.</summary>
    public HashSet<string> Stored { get; } = [];

    /// <summary>The split of each image in the first image column.</summary>
    public Dictionary<string, byte> Splits { get; } = [];

    public static async Task<KnownImages> ReadAsync(
        DatasetManifest? parent,
        ILocalArtifacts artifacts,
        CancellationToken cancellationToken
    )
    {
        var known = new KnownImages();
        if (
            parent?.Schema.FirstOrDefault(column => column.Kind is ColumnKind.ImageFile)
            is not { } images
        )
            return known;

        foreach (var pack in parent.ImagePacks ?? [])
        {
            using var index = await artifacts.AcquireAsync(pack.Index, cancellationToken);
            known.Stored.UnionWith(
                PackedImage.ReadIndex(index.OpenRead()).Select(image => image.Hash)
            );
        }
        foreach (var shard in parent.Shards)
        {
            using var file = await artifacts.AcquireAsync(shard.Artifact, cancellationToken);
            await DedicatedThread.RunAsync(
                () => known.AddSplits(file.Path, images),
                cancellationToken
            );
        }
        return known;
    }

    private void AddSplits(string shard, DatasetColumn column)
    {
        foreach (var batch in ShardReader.Read(shard, [column], 0, long.MaxValue))
            for (var row = 0; row < batch.Rows; row++)
                if (batch.Columns[0].Texts![row] is { } hash)
                    Splits.TryAdd(hash, batch.Splits[row]);
    }
}
