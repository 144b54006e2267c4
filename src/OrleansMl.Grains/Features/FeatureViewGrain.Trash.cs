using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Deletion;
using OrleansMl.Services.Lineage;

namespace OrleansMl.Grains.Features;

// The published files are released at once, and computed again after a restore.
internal sealed partial class FeatureViewGrain : ITrashableGrain
{
    private LineageStubs Stubs => ServiceProvider.GetRequiredService<LineageStubs>();

    public Task DeleteAsync(CancellationToken cancellationToken) =>
        ServiceProvider.MoveToTrashAsync(new(DeletionKinds.FeatureView, Name));

    public async Task TrashAsync(
        int? version,
        bool force,
        string by,
        CancellationToken cancellationToken
    )
    {
        if (_state.Current.Versions is [_, ..] versions)
            await _state.CommitAsync(_state.Current with { Versions = [], Trashed = versions });

        await catalog.RemoveAsync(CatalogKinds.FeatureView, Name, cancellationToken);
        await SyncSnapshotAsync();
        foreach (var each in _state.Current.Trashed ?? [])
            await Stubs.MarkAsync(NodeOf(each), isDeleted: true, cancellationToken);
    }

    public async Task RestoreAsync(int? version, string by, CancellationToken cancellationToken)
    {
        if (_state.Current.Trashed is { } trashed)
            await _state.CommitAsync(_state.Current with { Versions = trashed, Trashed = null });

        await _catalog.PublishAsync(Row);
        await SyncSnapshotAsync();
        foreach (var each in _state.Current.Versions)
            await Stubs.MarkAsync(NodeOf(each), isDeleted: false, cancellationToken);
    }

    public async Task PurgeAsync(int? version, CancellationToken cancellationToken)
    {
        if (_state.Current.Trashed is not { } trashed)
            return;

        foreach (var each in trashed)
            await Stubs.PurgeAsync(NodeOf(each), cancellationToken);
        await _state.CommitAsync(_state.Current with { Trashed = null });
    }

    private string NodeOf(FeatureViewVersion version) =>
        LineageNodeIds.OfView($"{Name}@{version.Version}");
}
