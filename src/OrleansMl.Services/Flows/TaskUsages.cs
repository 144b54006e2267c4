using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Trust;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Flows;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Deletion.Planning;
using OrleansMl.Services.Flows;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Flows;

/// <summary>Lists what unfinished tasks use, among them the runs of flows.</summary>
internal sealed class TaskUsages(
    IGrainFactory grains,
    FlowUsages flows,
    IEnumerable<WorkKind> kinds
) : UsageSource
{
    public override UsageOrder Order => UsageOrder.Tasks;

    public override async IAsyncEnumerable<ResourceUsage> ListAsync(ClusterScan scan)
    {
        foreach (var summary in await scan.ReadActiveAsync<WorkSummary>(CatalogKinds.Work))
        {
            if (
                kinds.FirstOrDefault(each => each.Name == summary.Kind)
                    is not { Traits.ProtectsResources: true } kind
                || await grains.GetGrain<IWorkGrain>(summary.Id).GetAsync(scan.Token)
                    is not { EndedAt: null } task
            )
                continue;

            var user = Dependent.Of(DeletionKinds.Task, task.Id);
            foreach (var use in kind.GetUses(task.Spec.Document, []))
                yield return new(user, use.Kind, use.Name) { IsWrite = use.IsWrite };

            // A flow's run continues with the definition that it started with.
            if (summary.Kind == FlowRunDocument.Kind)
            {
                var run = JsonSerializer.Deserialize<FlowRunDocument>(
                    task.Spec.Document,
                    ContractsJson.Options
                )!;
                foreach (
                    var usage in await flows.FindAsync(
                        user,
                        run.Text,
                        run.Ask?.Parameters,
                        scan.Token
                    )
                )
                    yield return usage;
            }

            // The checkpoint has the versions that the task resolved or produced.
            foreach (
                var name in ResourceUsage
                    .FindNames($"{task.Subject} {task.Spec.Document} {task.Checkpoint}")
                    .Where(name => name.Contains('@'))
            )
            {
                yield return new(user, ResourceKind.Model, name);
                yield return new(user, ResourceKind.Dataset, name);
            }
        }
    }
}
