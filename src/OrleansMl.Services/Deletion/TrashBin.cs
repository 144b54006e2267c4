using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Security;
using OrleansMl.Services.Deletion.Planning;

namespace OrleansMl.Services.Deletion;

/// <summary>Moves resources into and out of the trash. Each change is recorded before it runs. Only one may run at a time in the cluster.</summary>
internal sealed class TrashBin(
    TrashRows rows,
    DeletionPlanner planner,
    RetentionSettings settings,
    PurgedShares shares,
    IResourceRows tables,
    IStorageMaintenance storage,
    IProjects projects
)
{
    /// <summary>Moves all resources of a plan to the trash, or none.</summary>
    public async Task<TrashRow> AddAsync(
        DeletionPlan plan,
        TrashEntry entry,
        bool force,
        CancellationToken cancellationToken
    )
    {
        var added = plan
            .Items.Select(
                (item, order) =>
                    new TrashRow(
                        order == 0
                            ? entry
                            : entry with
                            {
                                Resource = item.Key,
                                DeletedWith = item.Value.Parent,
                                Bytes = 0,
                            },
                        TrashPhase.Restoring,
                        order,
                        item.Value.Description.Tracked
                    )
            )
            .ToList();

        try
        {
            foreach (var row in added)
            {
                await ReplaceEarlierAsync(row, cancellationToken);
                await rows.PutAsync(row, cancellationToken);
                await planner
                    .RuleOf(row.Resource)
                    .TrashAsync(row.Resource, force, entry.DeletedBy, cancellationToken);
                if (row.Tracked is { } tracked)
                    await tables.TrashAsync(tracked, cancellationToken);
            }
        }
        catch (Exception) when (!cancellationToken.IsCancellationRequested)
        {
            // If this fails too, the next sweep does it.
            await SettleAsync(plan.Root, cancellationToken);
            throw;
        }

        var root = added[0].Detach(TrashPhase.Trashed);
        await rows.PutAsync(root, cancellationToken);
        return root;
    }

    /// <summary>Restores a resource with its parts, and returns why some of the parts stay in the trash.</summary>
    /// <exception cref="ConflictException">The resource itself cannot be restored.</exception>
    public async Task<List<string>> RestoreAsync(
        TrashRow root,
        string by,
        CancellationToken cancellationToken
    )
    {
        List<string> problems = [];
        await rows.PutAsync(root.Detach(TrashPhase.Restoring), cancellationToken);
        return await TryRestoreAsync(root, by, problems, cancellationToken)
            ? problems
            : throw new ConflictException(problems[0]);
    }

    /// <summary>Purges a resource with its parts and frees its files. Returns notes about files that are left for garbage collection.</summary>
    public async Task<List<string>> PurgeAsync(TrashRow root, CancellationToken cancellationToken)
    {
        List<string> notes = [];
        await rows.PutAsync(root.Detach(TrashPhase.Purging), cancellationToken);
        foreach (
            var earlier in await ListEarlierAsync(
                root.Resource,
                root.Entry.DeletedAt,
                cancellationToken
            )
        )
            notes.AddRange(await PurgeAsync(earlier, cancellationToken));

        var tree = await rows.ListTreeAsync(root, cancellationToken);
        var files = await FindFilesAsync(
            tree.Select(row => (row.Resource, row.Tracked)),
            cancellationToken
        );
        foreach (var row in tree)
        {
            var rule = planner.RuleOf(row.Resource);
            if (row.Tracked is { } tracked)
                await tables.PurgeAsync(tracked, cancellationToken);
            await rule.PurgeAsync(row.Resource, cancellationToken);

            if (
                row.Resource.Version() is not null
                || await rule.DescribeAsync(row.Resource, planner.BeginScan(cancellationToken))
                    is null
            )
                await settings.ForgetAsync(row.Resource, row.Entry.DeletedAt, cancellationToken);
            await shares.RemoveAsync(row.Resource, cancellationToken);
            await rows.RemoveAsync(row.Resource, cancellationToken);
        }

        if (files.Count > 0 && !await TryCollectAsync([.. files.Keys], cancellationToken))
            notes.Add(
                "Some files are still open, or are on a silo that did not respond. Garbage collection will delete them."
            );
        return notes;
    }

    /// <summary>Finishes the interrupted change that a resource is part of, if any, and returns the resource's row afterwards.</summary>
    public async Task<TrashRow?> SettleAsync(
        ResourceRef resource,
        CancellationToken cancellationToken
    )
    {
        var row = await rows.FindAsync(resource, cancellationToken);
        if (row?.Entry.DeletedWith is { } parent)
            await SettleAsync(parent, cancellationToken);
        else if (row?.Phase is TrashPhase.Restoring)
            await TryRestoreAsync(row, row.Entry.DeletedBy, [], cancellationToken);
        else if (row?.Phase is TrashPhase.Purging)
            await PurgeAsync(row, cancellationToken);
        else
            return row;

        return await rows.FindAsync(resource, cancellationToken);
    }

    /// <summary>Lists the earlier deletions within a project, model or dataset. They are purged with it.</summary>
    public async Task<List<TrashRow>> ListEarlierAsync(
        ResourceRef resource,
        DateTimeOffset until,
        CancellationToken cancellationToken
    )
    {
        if (
            resource.Kind
            is not (DeletionKinds.Project or DeletionKinds.Model or DeletionKinds.Dataset)
        )
            return [];

        var candidates = await rows.ListAsync(
            resource.Kind == DeletionKinds.Project ? "" : $"{resource.Key()}@",
            cancellationToken
        );
        return
        [
            .. candidates
                .Reverse()
                .Where(row =>
                    row is { Entry.DeletedWith: null, Phase: not TrashPhase.Restoring }
                    && row.Resource != resource
                    && row.Entry.DeletedAt <= until
                    && row.Resource.ProjectIn(projects) == resource.ProjectIn(projects)
                ),
        ];
    }

    /// <summary>Returns the sizes of the files that only these resources hold.</summary>
    public async Task<IReadOnlyDictionary<ArtifactId, long>> FindFilesAsync(
        IEnumerable<(ResourceRef Resource, ResourceRef? Tracked)> resources,
        CancellationToken cancellationToken
    ) =>
        await storage.FindExclusiveAsync(
            await ListOwnersAsync(resources, cancellationToken),
            cancellationToken
        );

    public async Task<List<string>> ListOwnersAsync(
        IEnumerable<(ResourceRef Resource, ResourceRef? Tracked)> resources,
        CancellationToken cancellationToken
    )
    {
        List<string> owners = [];
        foreach (var (resource, tracked) in resources)
        {
            owners.AddRange(
                await planner.RuleOf(resource).ListOwnersAsync(resource, cancellationToken)
            );
            if (tracked is not null)
                owners.AddRange(await tables.ListFileOwnersAsync(tracked, cancellationToken));
        }

        return owners;
    }

    private async Task<bool> TryRestoreAsync(
        TrashRow row,
        string by,
        List<string> problems,
        CancellationToken cancellationToken
    )
    {
        try
        {
            // The copy comes first, because a restored run updates it.
            if (row.Tracked is { } tracked)
                await tables.RestoreAsync(tracked, cancellationToken);
            await planner.RuleOf(row.Resource).RestoreAsync(row.Resource, by, cancellationToken);
        }
        catch (Exception error)
            when (error is ConflictException or NotFoundException or InvalidInputException)
        {
            problems.Add($"The {row.Resource} stays in the trash: {error.Message}");
            await rows.PutAsync(row.Detach(TrashPhase.Trashed), cancellationToken);
            return false;
        }

        foreach (var part in (await rows.ListPartsAsync(row.Resource, cancellationToken)).Reverse())
            await TryRestoreAsync(part, by, problems, cancellationToken);

        await rows.RemoveAsync(row.Resource, cancellationToken);
        return true;
    }

    /// <summary>If a name is deleted again, what was deleted with it before stays in the trash by itself.</summary>
    private async Task ReplaceEarlierAsync(TrashRow row, CancellationToken cancellationToken)
    {
        if (await SettleAsync(row.Resource, cancellationToken) is not { } earlier)
            return;

        foreach (var part in await rows.ListPartsAsync(row.Resource, cancellationToken))
            await rows.PutAsync(part.Detach(TrashPhase.Trashed), cancellationToken);
        if (earlier.Tracked is { } tracked && tracked != row.Tracked)
            await tables.PurgeAsync(tracked, cancellationToken);
    }

    private async Task<bool> TryCollectAsync(
        ArtifactId[] files,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return (await storage.CollectAsync(files, cancellationToken)).KeptFiles == 0;
        }
        catch (UnavailableException)
        {
            return false;
        }
    }
}
