using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Flows;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Deletion.Planning;
using OrleansMl.Services.Flows;

namespace OrleansMl.Services.Flows;

/// <summary>Lists what flows need.</summary>
internal sealed class FlowDefinitionUsages(IGrainFactory grains, FlowUsages flows) : UsageSource
{
    public override UsageOrder Order => UsageOrder.Flows;

    public override async IAsyncEnumerable<ResourceUsage> ListAsync(ClusterScan scan)
    {
        foreach (var flow in await scan.ReadAsync<FlowSummary>(CatalogKinds.Flow))
        {
            if (await grains.GetGrain<IFlowGrain>(flow.Name).GetAsync(scan.Token) is not { } saved)
                continue;

            var user = Dependent.Of(DeletionKinds.Flow, flow.Name);
            foreach (var name in ResourceUsage.FindNames(saved.Document))
                yield return ResourceUsage.Following(user, kind: null, name);
            foreach (
                var usage in await flows.FindAsync(
                    user,
                    saved.Document,
                    parameters: null,
                    scan.Token
                )
            )
                yield return usage with
                {
                    Definition = usage.IsWrite ? null : flow,
                };
        }
    }
}
