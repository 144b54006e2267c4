using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Services.Projects;

namespace OrleansMl.Services.Maintenance;

/// <summary>Coordinates garbage collection and verification across the silos.</summary>
public sealed class StorageMaintenance(
    IArtifactReferences references,
    ArtifactSizes sizes,
    IServiceProvider services
) : IStorageMaintenance
{
    private const int MaxFilesPerMessage = 5_000;

    /// <inheritdoc/>
    public async Task<IReadOnlyDictionary<ArtifactId, long>> FindExclusiveAsync(
        IReadOnlyCollection<string> owners,
        CancellationToken cancellationToken
    )
    {
        var exact = owners.ToHashSet();
        var prefixes = owners.Where(owner => owner is [.., '/' or '@']).ToList();

        HashSet<ArtifactId> files = [];
        foreach (
            var prefix in owners
                .Select(owner => ArtifactReference.ParseDatasetVersion(owner)?.Prefix ?? owner)
                .Distinct()
        )
        {
            var found = await references.ReadAsync(prefix, cancellationToken);
            files.UnionWith(found.Where(IsReleased).Select(reference => reference.Artifact));
        }

        var stored = await sizes.GetAsync(
            files.Except(await FindKeptAsync(files)),
            cancellationToken
        );

        // Other files may have some of the same parts.
        var kept = await FindKeptAsync([.. stored.Keys.Except(files)]);
        return stored.Where(file => !kept.Contains(file.Key)).ToDictionary();

        async Task<HashSet<ArtifactId>> FindKeptAsync(IReadOnlyCollection<ArtifactId> artifacts) =>
            [
                .. (await references.ReadAsync(artifacts, cancellationToken))
                    .Where(reference => !IsReleased(reference))
                    .Select(reference => reference.Artifact),
            ];

        bool IsReleased(ArtifactReference reference) =>
            reference.GetOwners().All(exact.Contains)
            || prefixes.Exists(prefix =>
                reference.Owner.StartsWith(prefix, StringComparison.Ordinal)
            );
    }

    /// <inheritdoc/>
    public async Task<GarbageCollectionResult> CollectAsync(
        IReadOnlyCollection<ArtifactId>? only,
        CancellationToken cancellationToken
    )
    {
        if (only is null)
            return await RunAsync(only: null, dryRun: false, cancellationToken);

        List<GarbageCollectionResult> results = [];
        foreach (var batch in only.Distinct().Chunk(MaxFilesPerMessage))
            results.Add(await RunAsync(batch, dryRun: false, cancellationToken));
        return Sum(results);
    }

    /// <inheritdoc/>
    public Task<CompactionResult> CompactAsync(CancellationToken cancellationToken) =>
        services.GetRequiredService<IDatabaseMaintenance>().CompactAsync(cancellationToken);

    /// <inheritdoc/>
    public Task<StorageVerification> VerifyAsync(
        ArtifactId? after,
        bool repair,
        CancellationToken cancellationToken
    ) =>
        ActivatorUtilities
            .CreateInstance<StorageVerifier>(services)
            .VerifyAsync(after, repair, cancellationToken);

    /// <summary>Returns what a collection of the whole store would delete and keep.</summary>
    public Task<GarbageCollectionResult> MeasureGarbageAsync(CancellationToken cancellationToken) =>
        RunAsync(only: null, dryRun: true, cancellationToken);

    private async Task<GarbageCollectionResult> RunAsync(
        ArtifactId[]? only,
        bool dryRun,
        CancellationToken cancellationToken
    )
    {
        // A host that supplies its own artifact store also deletes from it.
        if (services.GetService<IImmediateCollector>() is not { } collector)
            return new();

        var silos = services.GetRequiredService<SiloStorages>();
        var shared = collector.IsStoreShared
            ? await CollectSharedAsync(collector, silos, only, dryRun, cancellationToken)
            : new();
        if (collector.IsStoreShared && dryRun)
            return shared;

        return Sum([
            shared,
            .. await silos.CallAllAsync(silo => silo.CollectAsync(only, dryRun, cancellationToken)),
        ]);
    }

    private static async Task<GarbageCollectionResult> CollectSharedAsync(
        IImmediateCollector collector,
        SiloStorages silos,
        ArtifactId[]? only,
        bool dryRun,
        CancellationToken cancellationToken
    )
    {
        Guid? collection = dryRun ? null : Guid.NewGuid();
        var result = await collector.CollectAsync(
            only,
            dryRun,
            files => silos.FindPendingAsync(files, collection, cancellationToken),
            cancellationToken
        );

        // Releases the last claim. After a failure, a deletion may still be under way, so the claim is left to expire.
        await silos.FindPendingAsync([], collection, cancellationToken);
        return result;
    }

    private static GarbageCollectionResult Sum(List<GarbageCollectionResult> results) =>
        new()
        {
            DeletedFiles = results.Sum(result => result.DeletedFiles),
            DeletedBytes = results.Sum(result => result.DeletedBytes),
            KeptFiles = results.Sum(result => result.KeptFiles),
            KeptBytes = results.Sum(result => result.KeptBytes),
        };
}
