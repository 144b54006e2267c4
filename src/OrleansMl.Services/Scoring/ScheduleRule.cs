using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Serving.Schedules;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Deletion.Planning;
using OrleansMl.Services.Deletion.Rules;

namespace OrleansMl.Services.Scoring;

/// <summary>A schedule's jobs stay, and active ones continue.</summary>
internal sealed class ScheduleRule(IGrainFactory grains)
    : GrainRule<IBatchScheduleGrain>(DeletionKinds.Schedule, grains)
{
    public override Task<IEnumerable<ListedResource>> ListAsync(ClusterScan scan) =>
        scan.ListAsync(CatalogKinds.BatchSchedule, Kind);

    public override async Task<ResourceDescription?> DescribeAsync(
        ResourceRef resource,
        ClusterScan scan
    ) => await GrainOf(resource).GetAsync(scan.Token) is null ? null : new();
}
