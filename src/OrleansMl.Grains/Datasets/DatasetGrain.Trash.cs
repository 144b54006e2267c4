using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Core.Deletion;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Deletion;
using OrleansMl.Services.Lineage;

namespace OrleansMl.Grains.Datasets;

internal sealed partial class DatasetGrain : ITrashableGrain
{
    public async Task DeleteAsync(int? version, CancellationToken cancellationToken)
    {
        await CompletePendingAsync(cancellationToken);

        // Deleting an already deleted version succeeds, so that retries are idempotent.
        if (_state.Current.LastVersion == 0 || version < 1 || version > _state.Current.LastVersion)
            throw version is { } number ? VersionNotFound(number) : DatasetNotFound();

        if (RequestContext.Get(DatasetVersionPruner.PruningHeader) is not null)
            await PruneAsync(version, cancellationToken);
        else
            await ServiceProvider.MoveToTrashAsync(
                new(DeletionKinds.Dataset, version is null ? Name : $"{Name}@{version}")
            );
    }

    public async Task TrashAsync(
        int? version,
        bool force,
        string by,
        CancellationToken cancellationToken
    )
    {
        await CompletePendingAsync(cancellationToken);
        if (
            _state.Current.Versions.FirstOrDefault(each => each.Version == version) is not { } entry
        )
            return;

        if (!force)
            await Holds.RequireOnlyTrashedHoldersAsync(
                _state.Current,
                entry.Version,
                ServiceProvider.GetRequiredService<TrashRows>(),
                cancellationToken
            );

        var state = _state.Current;
        await _state.CommitAsync(
            state with
            {
                Versions = [.. state.Versions.Except([entry])],
                Trashed = [.. state.Trashed ?? [], entry],
            }
        );
        await _catalog.PublishAsync(BuildCatalogChange);
    }

    public async Task RestoreAsync(int? version, string by, CancellationToken cancellationToken)
    {
        await CompletePendingAsync(cancellationToken);
        var state = _state.Current;
        if (state.Trashed?.FirstOrDefault(each => each.Version == version) is not { } entry)
            return;

        // Making the dataset private has removed the lineage of the versions in the trash.
        if (
            state.Privacy is not null
            && await Manifests.ReadAsync(entry.Version, cancellationToken) is { } manifest
        )
            await derivations.RecordAsync(
                LineageNodeIds.Describe(_state.Current.Conceal(manifest)),
                cancellationToken
            );

        await _state.CommitAsync(
            state with
            {
                Versions = [.. state.Versions.Append(entry).OrderBy(each => each.Version)],
                Trashed = [.. state.Trashed.Except([entry])],
            }
        );
        await _catalog.PublishAsync(BuildCatalogChange);
    }

    public async Task PurgeAsync(int? version, CancellationToken cancellationToken)
    {
        await CompletePendingAsync(cancellationToken);
        var state = _state.Current;
        if (state.Trashed?.FirstOrDefault(each => each.Version == version) is { } entry)
        {
            await _state.CommitAsync(
                state with
                {
                    Trashed = [.. state.Trashed.Except([entry])],
                    Deleting = [.. state.Deleting, entry.Version],
                }
            );
            await CompleteDeletionsAsync(cancellationToken);
        }
        else if (version is null && state is { Versions: [], Trashed: [] })
        {
            // The version counter, the privacy budget and the protected columns must outlive the data.
            var purged = state with { Commands = [], Trashed = null, Expectations = null };
            await _state.CommitAsync(purged);
        }
    }

    // Request logs, topic tables and continuous training prune their own versions, which later ones have superseded.
    private async Task PruneAsync(int? version, CancellationToken cancellationToken)
    {
        var resource = new ResourceRef(DeletionKinds.Dataset, Name);
        if (
            version is { } number
            && await catalog.IsPinnedAsync(resource.At(number), cancellationToken)
        )
            throw new ConflictException($"{Name}@{version} is pinned; nothing was deleted.");

        if (Holds.DeleteUnheld(_state.Current, version) is { } next)
            await _state.CommitAsync(next);

        await CompleteDeletionsAsync(cancellationToken);
        await _catalog.PublishAsync(BuildCatalogChange);
    }
}
