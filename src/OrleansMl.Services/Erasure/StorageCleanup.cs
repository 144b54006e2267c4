using Orleans.Runtime.MembershipService.SiloMetadata;
using OrleansMl.Contracts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Operations;

namespace OrleansMl.Services.Erasure;

/// <summary>Removes the bytes that an erasure has made unreachable from files, caches and the database.</summary>
internal sealed class StorageCleanup(
    IStorageMaintenance storage,
    IGrainFactory grains,
    IClusterMembershipService membership,
    ISiloMetadataCache metadata,
    TimeProvider time
)
{
    private const int MaxCollections = 5;

    public async Task RunAsync(ErasureAttempt attempt, CancellationToken cancellationToken)
    {
        var silos = membership
            .CurrentSnapshot.Members.Values.Where(member => member.Status is SiloStatus.Active)
            .Select(member => metadata.NameOf(member.SiloAddress));
        foreach (var silo in silos)
        {
            if (silo is null)
                attempt.Report(
                    new("storage", "caches", "a silo was still joining; apply the erasure again")
                );
            else
                await grains.GetGrain<ISiloCachesGrain>(silo).ClearAsync(cancellationToken);
        }

        try
        {
            await CollectAsync(attempt, cancellationToken);
            attempt.OutOfReach.UnionWith((await storage.CompactAsync(cancellationToken)).Notes);
        }
        catch (UnavailableException error)
        {
            attempt.Report(
                new(
                    "storage",
                    "cleanup",
                    $"deleted data is still on disk; apply the erasure again. {error.Message}"
                )
            );
        }
    }

    private async Task CollectAsync(ErasureAttempt attempt, CancellationToken cancellationToken)
    {
        // Silos take a moment to unload deleted models and replaced feature files.
        var result = await storage.CollectAsync(only: null, cancellationToken);
        for (var collection = 1; result.KeptFiles > 0 && collection < MaxCollections; collection++)
        {
            await Task.Delay(TimeSpan.FromSeconds(collection), time, cancellationToken);
            result = await storage.CollectAsync(only: null, cancellationToken);
        }

        if (result.KeptFiles > 0)
            attempt.Report(
                new(
                    "storage",
                    "files",
                    $"running work still uses {Plurals.Count(result.KeptFiles, "unreferenced file")}, which may hold the values; apply the erasure again later"
                )
            );
    }
}
