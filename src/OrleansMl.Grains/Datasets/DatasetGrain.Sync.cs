using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Services.Datasets.Sources;

namespace OrleansMl.Grains.Datasets;

internal sealed partial class DatasetGrain : IDatasetSyncGrain
{
    private int LastExisting => _state.Current.Versions is [.., var last] ? last.Version : 0;

    public async Task<SyncStart> GetSyncStartAsync(
        string commandId,
        CancellationToken cancellationToken
    )
    {
        await CompletePendingAsync(cancellationToken);
        var state = _state.Current;
        var blocked = state.Versions.Where(entry => entry.Verdict is { IsBlocked: true });
        return new SyncStart
        {
            Committed = state.Commands.FirstOrDefault(c => c.CommandId == commandId)?.Version,
            LastVersion = LastExisting,
            Sync = (await ReadVersionAsync(LastExisting, cancellationToken))?.Sync,
            Latest = await ReadVersionAsync(null, cancellationToken),
            Blocked = blocked.Select(entry => entry.Version).ToList(),
            IsPrivate = IsPrivate,
        };
    }

    /// <summary>Carries the sync position over to every version that keeps the dataset's rows.</summary>
    private async Task<DatasetCommit> WithSyncAsync(
        DatasetCommit commit,
        CancellationToken cancellationToken
    )
    {
        if (commit.SyncedAfter is { } expected && expected != LastExisting)
            throw new ConflictException($"Dataset '{Name}' changed during the sync; repeat it.");

        if (commit is { Sync: not null } or { AppendTo: null, Revision: null })
            return commit;

        return commit with
        {
            Sync = (await ReadVersionAsync(LastExisting, cancellationToken))?.Sync,
        };
    }
}
