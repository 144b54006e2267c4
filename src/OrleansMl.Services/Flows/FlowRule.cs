using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Flows;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Deletion.Planning;
using OrleansMl.Services.Deletion.Rules;

namespace OrleansMl.Services.Flows;

/// <summary>A flow's runs are tasks. They stay, and active ones continue.</summary>
internal sealed class FlowRule(IGrainFactory grains)
    : GrainRule<IFlowGrain>(DeletionKinds.Flow, grains)
{
    public override Task<IEnumerable<ListedResource>> ListAsync(ClusterScan scan) =>
        scan.ListAsync(CatalogKinds.Flow, Kind);

    public override async Task<ResourceDescription?> DescribeAsync(
        ResourceRef resource,
        ClusterScan scan
    ) => await GrainOf(resource).GetAsync(scan.Token) is null ? null : new();

    public override Task<IReadOnlyList<string>> ListOwnersAsync(
        ResourceRef resource,
        CancellationToken cancellationToken
    ) => Task.FromResult<IReadOnlyList<string>>([$"code/flow/{resource.Name}"]);
}
