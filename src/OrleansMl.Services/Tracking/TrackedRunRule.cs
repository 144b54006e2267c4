using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Core.Tracking;
using OrleansMl.Services.Deletion;
using OrleansMl.Services.Deletion.Planning;

namespace OrleansMl.Services.Tracking;

/// <summary>In the trash, a tracked run is in MLflow's lifecycle stage "deleted". One that an MLflow client deleted can be purged here too.</summary>
internal sealed class TrackedRunRule(ITrackingStore tracking, TrashRows trash, IProjects projects)
    : DeletionRule(DeletionKinds.TrackedRun)
{
    // Other runs are deleted with their experiments, and the default project is never deleted.
    public override async Task<IEnumerable<ListedResource>> ListAsync(ClusterScan scan)
    {
        List<ListedResource> listed = [];
        var experiments = await tracking.ListExperimentsAsync(projects: null, scan.Token);
        var query = new RunQuery([
            .. experiments
                .Where(each => each.IsDefault && each.Project != ProjectSnapshot.DefaultName)
                .Select(each => each.Id),
        ]);
        while (
            query.ExperimentIds.Count > 0
            && (
                await tracking.SearchRunsAsync(query with { Offset = listed.Count }, scan.Token)
            ).Items
                is [_, ..] runs
        )
            listed.AddRange(
                runs.Select(run => new ListedResource(
                    new(Kind, NameOf(run.Info)),
                    CreatedAt: default
                ))
            );

        return listed;
    }

    public override async Task<ResourceDescription?> DescribeAsync(
        ResourceRef resource,
        ClusterScan scan
    )
    {
        if (
            await tracking.FindRunAsync(resource.Name.Split('.')[^1], scan.Token) is not { } run
            || NameOf(run) != resource.Name
            || (run.IsDeleted && await trash.FindAsync(resource, scan.Token) is not null)
        )
            return null;

        return new() { Tracked = new(Kind, run.Id) };
    }

    private string NameOf(TrackedRunInfo run) => projects.Qualify(run.Project, run.Id);
}
