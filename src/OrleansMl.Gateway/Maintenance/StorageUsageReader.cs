using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Security;
using OrleansMl.Services.Deletion;
using OrleansMl.Services.Maintenance;
using OrleansMl.Services.Projects;

namespace OrleansMl.Gateway.Maintenance;

/// <summary>Measures the storage of projects and of the cluster.</summary>
internal sealed class StorageUsageReader(
    IProjects projects,
    ProjectFiles stored,
    ArtifactSizes sizes,
    PrivateDatasets privateDatasets,
    IArtifactReferences references,
    StorageMaintenance maintenance,
    IDatabaseMaintenance? database = null,
    IDeletions? deletions = null
)
{
    /// <summary>Lists the files that only the trash references, with their sizes.</summary>
    public async Task<IReadOnlyDictionary<ArtifactId, long>> FindTrashAsync(
        CancellationToken cancellationToken
    ) =>
        await maintenance.FindExclusiveAsync(
            deletions is null ? [] : await deletions.ListTrashOwnersAsync(cancellationToken),
            cancellationToken
        );

    /// <summary>Measures a project, and lists its largest resources of one kind or of all kinds.</summary>
    public async Task<ProjectStorageUsage> ReadProjectAsync(
        string project,
        string? kind,
        int limit,
        IReadOnlyDictionary<ArtifactId, long> trash,
        CancellationToken cancellationToken
    )
    {
        var owners = await stored.ListAsync(project, cancellationToken);
        var files = (await sizes.ListAsync(owners.Keys, cancellationToken))
            .DistinctBy(each => each.File)
            .ToList();
        var resources = files
            .GroupBy(each => owners[each.Artifact], each => each.Bytes)
            .Select(group => new ResourceStorage
            {
                Kind = group.Key.Kind,
                Name = group.Key.Name,
                Files = group.Count(),
                Bytes = group.Sum(),
            })
            .OrderByDescending(resource => resource.Bytes)
            .ToList();

        var listed = resources.FindAll(resource => kind is null || resource.Kind == kind);

        // The size of a private dataset would reveal how many rows each append added.
        if (await privateDatasets.AnyAsync(cancellationToken))
            listed = await listed
                .ToAsyncEnumerable()
                .Where(
                    async (resource, token) =>
                        resource.Kind != "dataset"
                        || !await privateDatasets.ContainsAsync(resource.Name, token)
                )
                .ToListAsync(cancellationToken);

        return new ProjectStorageUsage
        {
            Project = project,
            Bytes = files.Sum(each => each.Bytes),
            TrashBytes = files.Sum(each => trash.GetValueOrDefault(each.File)),
            QuotaBytes = projects.QuotasOf(project).StoredBytes,
            Kinds = resources
                .GroupBy(resource => resource.Kind, resource => resource.Bytes)
                .ToDictionary(group => group.Key, group => group.Sum()),
            Resources = [.. listed.Take(limit)],
            OmittedResources = Math.Max(0, listed.Count - limit),
        };
    }

    public async Task<ClusterStorageUsage> ReadClusterAsync(CancellationToken cancellationToken)
    {
        var referenced = await references.ListAsync("", cancellationToken);
        var (bytes, free) = database is null
            ? default
            : await database.MeasureAsync(cancellationToken);
        var usage = new ClusterStorageUsage
        {
            FileBytes = await sizes.SumAsync(
                referenced.Select(reference => reference.Artifact),
                cancellationToken
            ),
            DatabaseBytes = bytes,
            DatabaseFreeBytes = free,
        };

        try
        {
            var garbage = await maintenance.MeasureGarbageAsync(cancellationToken);
            return usage with
            {
                GarbageBytes = garbage.DeletedBytes,
                PendingBytes = garbage.KeptBytes,
            };
        }
        catch (Exception error) when (error is UnavailableException or ConflictException)
        {
            return usage with { Notes = [error.Message] };
        }
    }
}
