using Microsoft.Extensions.DependencyInjection;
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
    [FromKeyedServices(ParticipatingSilos.Key)] IClusterMembershipService membership,
    ISiloMetadataCache metadata,
    TimeProvider time
)
{
    private const int MaxCollections = 5;

    /// <summary>Returns a silo's name in receipts. Orleans names the silo of an application at random, so only its endpoint survives a restart.</summary>
    public static string NameInReceipts(string name, SiloAddress address) =>
        ResourceName.IsValid(name) ? name : $"{address.Endpoint}";

    public async Task RunAsync(ErasureAttempt attempt, CancellationToken cancellationToken)
    {
        var members = ListActive();
        Dictionary<ClusterMember, string> cleaned = [];
        foreach (var (done, member) in members.Index())
        {
            await attempt.ReportProgressAsync(done, members.Count, "silos to clean up");
            if (metadata.NameOf(member.SiloAddress) is not { } silo)
            {
                attempt.Report(
                    new("storage", "caches", "a silo was still joining; apply the erasure again")
                );
                continue;
            }

            await grains.GetGrain<ISiloCachesGrain>(silo).ClearAsync(cancellationToken);
            cleaned[member] = silo;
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

        // A collection skips a silo that has stopped in the meantime.
        var reached = ListActive().FindAll(cleaned.ContainsKey);
        attempt.SetCleanedSilos(reached.ConvertAll(member => cleaned[member]));
        ReportSilosExcept(attempt, reached);
        await attempt.ReportProgressAsync(reached.Count, reached.Count, "silos to clean up");
    }

    /// <summary>Reports the silos that an erasure would not reach.</summary>
    public void ReportOfflineSilos(ErasureAttempt attempt) =>
        ReportSilosExcept(attempt, ListActive());

    private static string NameOf(ClusterMember member) =>
        NameInReceipts(member.Name, member.SiloAddress);

    private List<ClusterMember> ListActive() =>
        [
            .. membership.CurrentSnapshot.Members.Values.Where(member =>
                member.Status is SiloStatus.Active
            ),
        ];

    private void ReportSilosExcept(ErasureAttempt attempt, List<ClusterMember> reached)
    {
        var missed = membership
            .CurrentSnapshot.Members.Values.Select(NameOf)
            .Except(reached.Select(NameOf))
            .Order(StringComparer.Ordinal);
        foreach (var silo in missed)
        {
            if (attempt.State.RetiredSilos.Contains(silo))
                attempt.OutOfReach.Add($"The disk of silo {silo}, which was retired.");
            else
                attempt.Report(
                    new(
                        ErasureReceipts.SiloKind,
                        silo,
                        $"it is offline, and its disk may hold the values; start it, or pass --retired-silo {silo} if it will not return"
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
