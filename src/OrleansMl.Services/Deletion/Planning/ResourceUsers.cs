using System.Globalization;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Security;

namespace OrleansMl.Services.Deletion.Planning;

/// <summary>Finds the definitions and running jobs, in all projects, that refer to a resource.</summary>
internal sealed class ResourceUsers(IEnumerable<UsageSource> sources, IProjects projects)
{
    /// <param name="resource">The resource or version.</param>
    /// <param name="scan">The cache.</param>
    /// <param name="resolve">Returns the version that an alias or the empty reference leads to.</param>
    /// <param name="isOnlyVersion">Whether the version is the last one of its resource.</param>
    public async Task<IEnumerable<Dependent>> FindAsync(
        ResourceRef resource,
        ClusterScan scan,
        Func<string, int>? resolve = null,
        bool isOnlyVersion = false
    )
    {
        var version = resource.Version();
        List<Dependent> dependents = [];
        foreach (var usage in await ListAsync(resource, scan))
        {
            var isNamed = usage.TakesAnyVersion
                ? isOnlyVersion
                : !usage.IsWrite && NumberOf(usage.Reference) == version;
            if (
                version is null
                || isNamed
                || (await ListHeldAsync(usage, scan)).Contains(version.Value)
            )
                dependents.Add(usage.User);
        }
        return dependents;

        int? NumberOf(string reference) =>
            int.TryParse(reference, CultureInfo.InvariantCulture, out var number)
                ? number
                : resolve?.Invoke(reference);
    }

    /// <summary>Lists the references to any version of a resource.</summary>
    public async Task<IEnumerable<ResourceUsage>> ListAsync(ResourceRef resource, ClusterScan scan)
    {
        var kind = ResourceRefs.AccessKinds[resource.Kind];
        var name = resource.Whole().Name;
        var usages = await scan.OnceAsync("usages", () => ListAllAsync(scan));

        return from usage in usages[name]
            where
                (usage.Kind ?? kind) == kind
                && projects.MayRead(usage.User.Resource!.ProjectIn(projects), kind, name)
            where kind != ResourceKind.Topic || usage.Reference.Length == 0
            select usage;
    }

    /// <summary>Lists the references of definitions and running jobs to all resources.</summary>
    public Task<IReadOnlyList<ResourceUsage>> ListDirectAsync(ClusterScan scan) =>
        scan.OnceAsync<IReadOnlyList<ResourceUsage>>("direct usages", async () =>
            await sources
                .OrderBy(source => source.Order)
                .ToAsyncEnumerable()
                .SelectMany(source => source.ListAsync(scan))
                .ToListAsync(scan.Token)
        );

    private async Task<ILookup<string, ResourceUsage>> ListAllAsync(ClusterScan scan)
    {
        var direct = await ListDirectAsync(scan);
        var indirect = await sources
            .ToAsyncEnumerable()
            .SelectMany(source => source.ListIndirectAsync(direct, scan))
            .ToListAsync(scan.Token);
        return indirect.Concat(direct).ToLookup(usage => usage.Name);
    }

    private Task<List<int>> ListHeldAsync(ResourceUsage usage, ClusterScan scan) =>
        scan.OnceAsync($"held {usage.User.Description} {usage.Target}", async () =>
        {
            List<int> held = [];
            foreach (var source in sources)
                held.AddRange(await source.ListHeldAsync(usage, scan.Token));
            return held;
        });
}
