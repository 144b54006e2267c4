using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;

namespace OrleansMl.Services.Maintenance;

/// <summary>The files of one silo. Keyed by the silo's name and always placed on that silo.</summary>
[Alias("oml.ISiloStorageGrain")]
internal interface ISiloStorageGrain : IGrainWithStringKey
{
    /// <inheritdoc cref="PendingArtifacts.Find"/>
    [Alias("FindPending")]
    Task<ArtifactId[]> FindPendingAsync(
        ArtifactId[] candidates,
        Guid? collection,
        CancellationToken cancellationToken
    );

    /// <summary>Collects the garbage of this silo's own store, or trims its cache of a shared store.</summary>
    [Alias("Collect")]
    [ResponseTimeout("00:30:00")]
    Task<GarbageCollectionResult> CollectAsync(
        ArtifactId[]? only,
        bool dryRun,
        CancellationToken cancellationToken
    );

    /// <summary>Returns the silo's name, and the state of its copy of each file.</summary>
    [Alias("Check")]
    [ResponseTimeout("00:30:00")]
    Task<(string Silo, CopyState[] Copies)> CheckAsync(
        ArtifactId[] files,
        CancellationToken cancellationToken
    );

    /// <inheritdoc cref="IArtifactCopies.RepairAsync"/>
    [Alias("Repair")]
    [ResponseTimeout("00:30:00")]
    Task<bool> RepairAsync(ArtifactId file, CancellationToken cancellationToken);
}
