using OrleansMl.Contracts.Deletion;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Security;
using OrleansMl.Core.Security.Projects;
using OrleansMl.Services.Deletion.Planning;
using OrleansMl.Services.Security;

namespace OrleansMl.Services.Deletion;

/// <summary>Ends the shares of a purged resource, which would otherwise expose the next one of its name.</summary>
internal sealed class PurgedShares(IGrainFactory grains, DeletionPlanner planner, TrashRows trash)
{
    /// <summary>Does nothing while another version remains, even in the trash.</summary>
    public async Task RemoveAsync(ResourceRef purged, CancellationToken cancellationToken)
    {
        if (!ResourceKinds.Shareable.TryGetValue(purged.Kind, out var kind))
            return;

        var whole = purged.Whole();
        var ring = grains.GetGrain<IApiKeyRingGrain>(IApiKeyRingGrain.Key);
        List<ProjectChange> changes =
        [
            .. from project in (await ring.GetAsync(cancellationToken)).Projects ?? []
            from share in project.Shares
            where share.Kind == kind && share.Name == whole.Name
            select new ProjectChange
            {
                CommandId = Guid.NewGuid().ToString("N"),
                Kind = ProjectChangeKind.Unshare,
                Project = project.Name,
                Share = share,
                By = "trash",
            },
        ];
        if (
            changes.Count == 0
            || (await trash.ListAsync($"{whole.Key()}@", cancellationToken)).Any(row =>
                row.Resource != purged
            )
            || await planner
                .RuleOf(whole)
                .DescribeAsync(whole, planner.BeginScan(cancellationToken))
                is not null
        )
            return;

        foreach (var change in changes)
            await ring.ChangeProjectAsync(change, cancellationToken);
    }
}
