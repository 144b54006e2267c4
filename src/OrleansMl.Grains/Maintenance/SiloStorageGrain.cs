using Orleans.Concurrency;
using Orleans.Placement;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Grains.Operations;
using OrleansMl.Services.Maintenance;

namespace OrleansMl.Grains.Maintenance;

/// <summary>Forwards calls to the files of the silo named by its key. It has no state, so it works on a full disk.</summary>
[GrainType("silo-storage")]
[Immovable]
[Reentrant]
[OnNamedSilo]
internal sealed class SiloStorageGrain(
    PendingArtifacts pending,
    IImmediateCollector collector,
    IArtifactCopies copies,
    SiloStorages silos
) : Grain, ISiloStorageGrain
{
    public Task<ArtifactId[]> FindPendingAsync(
        ArtifactId[] candidates,
        Guid? collection,
        CancellationToken cancellationToken
    ) => Task.FromResult(pending.Find(candidates, collection));

    // Scanning a folder must not block this grain, which the other silos' collections call meanwhile.
    public Task<GarbageCollectionResult> CollectAsync(
        ArtifactId[]? only,
        bool dryRun,
        CancellationToken cancellationToken
    ) =>
        Task.Run(
            () =>
                collector.IsStoreShared
                    ? collector.TrimCacheAsync(only, cancellationToken)
                    : collector.CollectAsync(
                        only,
                        dryRun,
                        files => silos.FindPendingAsync(files, collection: null, cancellationToken),
                        cancellationToken
                    ),
            cancellationToken
        );

    public async Task<(string Silo, CopyState[] Copies)> CheckAsync(
        ArtifactId[] files,
        CancellationToken cancellationToken
    )
    {
        var states = new CopyState[files.Length];
        for (var i = 0; i < files.Length; i++)
        {
            var file = files[i];
            states[i] = await Task.Run(
                () => copies.CheckLocalAsync(file, cancellationToken),
                cancellationToken
            );
        }
        return (this.GetPrimaryKeyString(), states);
    }

    public Task<bool> RepairAsync(ArtifactId file, CancellationToken cancellationToken) =>
        Task.Run(() => copies.RepairAsync(file, cancellationToken), cancellationToken);
}
