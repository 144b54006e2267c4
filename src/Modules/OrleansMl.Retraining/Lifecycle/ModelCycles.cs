using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Flows;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Flows;
using OrleansMl.Core.Models;
using OrleansMl.Core.Operations;
using OrleansMl.Retraining.Core;
using OrleansMl.Services.Deletion;
using OrleansMl.Services.Deletion.Planning;

namespace OrleansMl.Retraining.Lifecycle;

/// <summary>The flow that runs a model's cycles. A user's flow can have its name too, so the steps decide.</summary>
internal sealed class ModelCycles(IGrainFactory grains) : ModelAttachment
{
    // The flow goes first, so that no cycle starts for a model that is half deleted.
    public override async Task<ResourceDescription> DescribeAsync(
        ResourceDescription description,
        string model,
        ClusterScan scan
    ) => description with { Parts = [.. await ListFlowAsync(model, scan), .. description.Parts] };

    /// <summary>Lists the flow of continuous training and its runs.</summary>
    private async Task<List<ResourceRef>> ListFlowAsync(string model, ClusterScan scan)
    {
        var name = RetrainingNames.Flow(model);
        var flow = await grains.GetGrain<IFlowGrain>(name).GetAsync(scan.Token);
        if (
            !RetrainingFlow.HasStep(flow, RetrainingFlow.Collect)
            && !RetrainingFlow.HasStep(flow, RetrainingFlow.LearnEvents)
        )
            return [];

        return
        [
            new(DeletionKinds.Flow, name),
            .. from task in await scan.ReadAsync<WorkSummary>(CatalogKinds.Work)
            where task.Kind == FlowRunDocument.Kind && task.Subject == name
            select new ResourceRef(DeletionKinds.Task, task.Id),
        ];
    }
}
