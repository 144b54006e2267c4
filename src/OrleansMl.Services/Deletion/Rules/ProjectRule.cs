using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Core.Security.Projects;
using OrleansMl.Core.Tracking;
using OrleansMl.Services.Deletion.Planning;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Security;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Deletion.Rules;

/// <summary>A project in the trash is empty but still exists. Otherwise its trashed resources would belong to the default project.</summary>
internal sealed class ProjectRule(
    IGrainFactory grains,
    IServiceProvider services,
    ICatalog catalog,
    WorkKinds kinds,
    TrashRows trash,
    RetentionSettings settings,
    LineageStubs stubs,
    IResourceRows rows,
    ITrackingRetention tracking,
    TimeProvider time
) : DeletionRule(DeletionKinds.Project)
{
    private IApiKeyRingGrain Ring => grains.GetGrain<IApiKeyRingGrain>(IApiKeyRingGrain.Key);

    public override Task<IEnumerable<ListedResource>> ListAsync(ClusterScan scan) =>
        Task.FromResult<IEnumerable<ListedResource>>([]);

    public override async Task<ResourceDescription?> DescribeAsync(
        ResourceRef resource,
        ClusterScan scan
    )
    {
        var ring = await Ring.GetAsync(scan.Token);
        string? obstacle = null;
        try
        {
            ProjectChanges.Apply(
                ring.Projects ?? [],
                [.. ring.Keys.Select(credential => credential.Key)],
                DeletionOf(resource),
                time.GetUtcNow()
            );
        }
        catch (NotFoundException)
        {
            return null;
        }
        catch (ConflictException hasKeys)
        {
            obstacle = hasKeys.Message;
        }

        var contents = await ListContentsAsync(resource, scan);
        if (
            contents.Count == 0
            && obstacle is null
            && await trash.FindAsync(resource, scan.Token) is not null
        )
            return null;

        var owned = contents.FindAll(each => !each.IsLeftover);
        return new()
        {
            Parts = contents.ConvertAll(each => each.Resource),
            Dependents = owned.ConvertAll(each => new Dependent($"{each.Resource}")),
            Obstacle =
                obstacle is not null && owned is [var first, ..]
                    ? $"{obstacle} The project is also not empty: it owns {first.Resource}."
                    : obstacle,
            Notes =
            [
                "A project stays listed while it is in the trash. Consumer groups and traffic experiments cannot be restored.",
            ],
        };
    }

    public override Task<bool> IsReplacedAsync(ResourceRef resource, ClusterScan scan) =>
        Task.FromResult(false);

    public override async Task PurgeAsync(ResourceRef resource, CancellationToken cancellationToken)
    {
        // A project that got new resources or keys while it was in the trash stays.
        if (
            await DescribeAsync(resource, new(catalog, kinds, cancellationToken)) is not null
            || (await trash.ListAsync("", cancellationToken)).Any(row =>
                row.Resource.Name.StartsWith($"{resource.Name}.", StringComparison.Ordinal)
            )
            || !new ProjectTable((await Ring.GetAsync(cancellationToken)).Projects ?? []).Exists(
                resource.Name
            )
        )
            return;

        await RemoveRecordsAsync(resource, cancellationToken);
        await Ring.ChangeProjectAsync(DeletionOf(resource), cancellationToken);
    }

    /// <summary>Removes what is left of a project after its resources were purged.</summary>
    public async Task RemoveRecordsAsync(ResourceRef project, CancellationToken cancellationToken)
    {
        await stubs.RemoveProjectAsync(project.Name, cancellationToken);
        await rows.PurgeAsync(project, cancellationToken);
        await tracking.PurgeProjectAsync(project.Name, cancellationToken);

        var prefix = $"{project.Name}.";
        foreach (
            var search in await catalog.ListAllAsync(
                new(CatalogKinds.Found, [], prefix),
                cancellationToken
            )
        )
            await catalog.RemoveAsync(search.Kind, search.Key, cancellationToken);

        foreach (var setting in await settings.ListAsync(cancellationToken))
        {
            if (
                setting.Resource == project
                || setting.Resource.Name.StartsWith(prefix, StringComparison.Ordinal)
            )
                await settings.ForgetAsync(setting.Resource, setting.SetAt, cancellationToken);
        }
    }

    /// <summary>Lists the resources, each before those that it may depend on.</summary>
    private async Task<List<ListedResource>> ListContentsAsync(
        ResourceRef project,
        ClusterScan scan
    )
    {
        // Resolved late, since this rule is one of them.
        List<ListedResource> contents = [];
        foreach (var rule in DeletionOrder.Sort(services.GetServices<DeletionRule>()))
            contents.AddRange(
                (await rule.ListAsync(scan))
                    .Where(each =>
                        each.Resource.Name.StartsWith($"{project.Name}.", StringComparison.Ordinal)
                    )
                    .OrderBy(each => each.CreatedAt)
            );

        return contents;
    }

    private static ProjectChange DeletionOf(ResourceRef project) =>
        new()
        {
            CommandId = Guid.NewGuid().ToString("N"),
            Kind = ProjectChangeKind.Delete,
            Project = project.Name,
            By = "trash",
        };
}
