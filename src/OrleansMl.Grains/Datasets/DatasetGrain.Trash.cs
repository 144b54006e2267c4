using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Core.Deletion;
using OrleansMl.Services.Deletion;
using OrleansMl.Services.Lineage;

namespace OrleansMl.Grains.Datasets;

internal sealed partial class DatasetGrain : ITrashableGrain
{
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
            // The version counter, the privacy budget, the protected columns and the expectations must outlive the data.
            await _state.CommitAsync(state with { Commands = [], Trashed = null });
        }
    }

    // Request logs and topic tables prune their own versions without the trash.
    private async Task RequireUnpinnedAsync(int? version, CancellationToken cancellationToken)
    {
        if (
            version is not null
            && await catalog.IsPinnedAsync(
                new(DeletionKinds.Dataset, $"{Name}@{version}"),
                cancellationToken
            )
        )
            throw new ConflictException(
                $"Dataset version {Name}@{version} is pinned; nothing was deleted."
            );
    }
}
