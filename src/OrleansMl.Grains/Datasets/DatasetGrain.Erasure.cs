using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Services.Datasets;

namespace OrleansMl.Grains.Datasets;

internal sealed partial class DatasetGrain : IDatasetErasureGrain
{
    public async Task<DatasetManifest?> GetStoredVersionAsync(
        int version,
        CancellationToken cancellationToken
    )
    {
        await CompletePendingAsync(cancellationToken);
        return await Manifests.ReadAsync(version, cancellationToken);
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

        await references.AddAsync(
            $"dataset/{manifest.Id}",
            DatasetCommits.FilesOf(manifest),
            cancellationToken
        );
        if (manifest.ErasedAt != expected)
        {
            // This write stops a stale activation, which may not know every version that is based on this one.
            await _state.CommitAsync(_state.Current);
            await Manifests.ReplaceAsync(manifest, cancellationToken);
        }

        if (DatasetCommits.Resize(_state.Current, manifest) is { } resized)
        {
            await _state.CommitAsync(resized);
            await _catalog.PublishAsync(BuildCatalogChange);
        }

        await ReleaseUnlistedAsync(number, cancellationToken);
    }

    public async Task ReleaseUnlistedAsync(int version, CancellationToken cancellationToken)
    {
        var listed = await GetStoredVersionAsync(version, cancellationToken) is { } stored
            ? DatasetCommits.FilesOf(stored)
            : [];
        var referenced = await references.ListAsync($"dataset/{Name}@", cancellationToken);
        await references.RemoveAsync(
            $"dataset/{Name}@{version}",
            [.. referenced.Select(reference => reference.Artifact).Except(listed)],
            cancellationToken
        );
    }
}
