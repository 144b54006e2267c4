using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Services.Erasure.Datasets;

namespace OrleansMl.Grains.Datasets;

internal sealed partial class DatasetGrain : IDatasetErasureGrain
{
    public async Task<DatasetManifest?> GetStoredVersionAsync(
        int version,
        CancellationToken cancellationToken
    )
    {
        await CompletePendingAsync(cancellationToken);
        return await VersionGrain(version).GetAsync(cancellationToken);
    }

    public async Task ReplaceVersionAsync(
        DatasetManifest manifest,
        DateTimeOffset? expected,
        CancellationToken cancellationToken
    )
    {
        var number = manifest.Id.Version;
        if (await GetStoredVersionAsync(number, cancellationToken) is not { } stored)
            return;
        if (stored.ErasedAt != expected || stored.CreatedAt != manifest.CreatedAt)
            throw new ConflictException($"Dataset {manifest.Id} was rewritten by another erasure.");

        await references.AddAsync($"dataset/{manifest.Id}", FilesOf(manifest), cancellationToken);
        if (manifest.ErasedAt != expected)
            await VersionGrain(number).ReplaceAsync(manifest, cancellationToken);

        var state = _state.Current;
        if (state.Versions.Concat(state.Trashed ?? []).Any(IsOutdated))
        {
            await _state.CommitAsync(
                state with
                {
                    Versions = [.. state.Versions.Select(Update)],
                    Trashed = state.Trashed?.Select(Update).ToList(),
                }
            );
            await _catalog.PublishAsync(BuildCatalogChange);
        }

        await ReleaseUnlistedAsync(number, cancellationToken);

        bool IsOutdated(DatasetVersionEntry entry) =>
            entry.Version == number && (entry.Rows, entry.Bytes) != (manifest.Rows, manifest.Bytes);

        DatasetVersionEntry Update(DatasetVersionEntry entry) =>
            IsOutdated(entry)
                ? entry with
                {
                    Rows = manifest.Rows,
                    Bytes = manifest.Bytes,
                    Splits = manifest.Statistics.ToDictionary(
                        split => split.Split,
                        split => split.Rows
                    ),
                }
                : entry;
    }

    public async Task ReleaseUnlistedAsync(int version, CancellationToken cancellationToken)
    {
        var listed = await GetStoredVersionAsync(version, cancellationToken) is { } stored
            ? FilesOf(stored)
            : [];
        var referenced = await references.ListAsync($"dataset/{Name}@", cancellationToken);
        await references.RemoveAsync(
            $"dataset/{Name}@{version}",
            [.. referenced.Select(reference => reference.Artifact).Except(listed)],
            cancellationToken
        );
    }

    private static List<ArtifactId> FilesOf(DatasetManifest manifest) =>
        [
            .. manifest
                .Shards.Select(shard => shard.Artifact)
                .Union(
                    (manifest.ImagePacks ?? []).SelectMany(pack =>
                        new[] { pack.Content, pack.Index }
                    )
                ),
        ];
}
