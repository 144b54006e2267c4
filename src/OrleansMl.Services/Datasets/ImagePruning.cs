using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Images;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Images;
using OrleansMl.Core.Erasure;

namespace OrleansMl.Services.Datasets;

/// <summary>
/// Rewrites image packs without the images that no row refers to. Nothing records whose they were, so an erasure removes them all.
/// </summary>
public sealed class ImagePruning(
    ILocalArtifacts artifacts,
    IDatasetShards shards,
    IArtifactStore store
)
{
    /// <summary>Returns whether <see cref="PruneAsync"/> would change anything.</summary>
    internal async Task<bool> NeedsPruningAsync(
        IReadOnlyList<ImagePack>? packs,
        IReadOnlyList<DatasetColumn> schema,
        IEnumerable<DatasetShard> rows,
        ErasedValues values,
        CancellationToken cancellationToken
    )
    {
        if (packs is null)
            return false;

        var used = await FindUsedAsync(schema, rows, cancellationToken);
        foreach (var pack in packs)
        {
            if (await SelectAsync(pack, used, values, cancellationToken) is not null)
                return true;
        }
        return false;
    }

    /// <summary>Returns packs with only the images of some rows, and without erased values in the images' names.</summary>
    internal async Task<IReadOnlyList<ImagePack>?> PruneAsync(
        IReadOnlyList<ImagePack>? packs,
        IReadOnlyList<DatasetColumn> schema,
        IEnumerable<DatasetShard> rows,
        ErasedValues values,
        CancellationToken cancellationToken
    )
    {
        if (packs is null)
            return null;

        var used = await FindUsedAsync(schema, rows, cancellationToken);
        List<ImagePack> pruned = [];
        foreach (var pack in packs)
        {
            if (await SelectAsync(pack, used, values, cancellationToken) is not { } images)
                pruned.Add(pack);
            else if (images.Count > 0)
                pruned.Add(await CopyAsync(pack, images, cancellationToken));
        }
        return pruned;
    }

    private async Task<HashSet<string?>> FindUsedAsync(
        IReadOnlyList<DatasetColumn> schema,
        IEnumerable<DatasetShard> rows,
        CancellationToken cancellationToken
    )
    {
        DatasetColumn[] columns = [.. schema.Where(column => column.Kind is ColumnKind.ImageFile)];
        HashSet<string?> used = [];
        foreach (var shard in rows)
            await shards.ReadAsync(
                artifacts,
                shard,
                columns,
                batch =>
                    used.UnionWith(
                        batch.Columns.SelectMany(cells => cells.Texts!.Take(batch.Rows))
                    ),
                cancellationToken
            );
        return used;
    }

    /// <summary>Returns the entries to keep, or null if the pack stays as it is.</summary>
    private async Task<List<PackedImage>?> SelectAsync(
        ImagePack pack,
        HashSet<string?> used,
        ErasedValues values,
        CancellationToken cancellationToken
    )
    {
        using var index = await artifacts.AcquireAsync(pack.Index, cancellationToken);
        var all = PackedImage.ReadIndex(index.OpenRead()).ToList();
        var kept = all.Where(image => used.Contains(image.Hash))
            .Select(image => image with { Name = values.Redact(image.Name) })
            .ToList();
        return kept.SequenceEqual(all) ? null : kept;
    }

    // A pack is no larger than a shard. Building it in memory leaves no temporary file behind after a crash.
    private async Task<ImagePack> CopyAsync(
        ImagePack pack,
        List<PackedImage> images,
        CancellationToken cancellationToken
    )
    {
        using var file = await artifacts.AcquireAsync(pack.Content, cancellationToken);
        await using var source = file.OpenRead();
        using MemoryStream content = new(images.Sum(image => image.Length)),
            index = new();
        using var writer = new ImagePackWriter(nameof(content), path =>
            path == nameof(content) ? content : index
        );

        foreach (var image in images)
        {
            var bytes = new byte[image.Length];
            source.Position = image.Offset;
            await source.ReadExactlyAsync(bytes, cancellationToken);
            writer.Add(bytes, image.Name, image.Hash);
        }

        index.Position = 0;
        content.Position = 0;
        return new()
        {
            Bytes = content.Length,
            Content = (await store.PutAsync(content, cancellationToken)).Id,
            Index = (await store.PutAsync(index, cancellationToken)).Id,
        };
    }
}
