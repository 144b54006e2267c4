using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Flows;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Tracking.Mirroring;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Deletion.Planning;
using OrleansMl.Services.Features;
using OrleansMl.Services.Search;

namespace OrleansMl.Services.Deletion.Rules;

/// <summary>A task takes its trials and steps along, but not the models and datasets that it produced.</summary>
internal sealed class TaskRule(IGrainFactory grains, TimeProvider time)
    : CancellableRule<IWorkGrain>(DeletionKinds.Task, grains, time)
{
    public override async Task<IEnumerable<ListedResource>> ListAsync(ClusterScan scan) =>
        (await scan.ReadAsync<WorkSummary>(CatalogKinds.Work)).Select(ToListed);

    public override async Task<ResourceDescription?> DescribeAsync(
        ResourceRef resource,
        ClusterScan scan
    )
    {
        if (await GrainOf(resource).GetAsync(scan.Token) is not { } task)
            return null;

        var tasks = await scan.ReadAsync<WorkSummary>(CatalogKinds.Work);
        List<ResourceRef> children =
        [
            .. tasks
                .Where(each => IsChild(each.Id, each.SubmittedBy, task.Id, task.Spec.Kind))
                .Select(each => new ResourceRef(Kind, each.Id)),
        ];

        // The children of a running task are running too, and must be cancelled with it.
        return new()
        {
            Parts = task.EndedAt is null
                ? children.FindAll(child =>
                    child.Name.StartsWith(task.Id, StringComparison.Ordinal)
                )
                : [],
            Attachments = children,
            Dependents = await FindActiveAsync(resource, task.Spec.SubmittedBy, task.EndedAt, scan),
            Tracked =
                task.Spec.Kind == SearchWork.Kind
                    ? new(DeletionKinds.TrackedRun, MirroredRunIds.OfSearch(task))
                    : null,
            IsRetained = tasks.Any(parent =>
                IsChild(task.Id, task.Spec.SubmittedBy, parent.Id, parent.Kind)
            ),
            UsedUntil = task.EndedAt,
        };
    }

    public override Task<IReadOnlyList<string>> ListOwnersAsync(
        ResourceRef resource,
        CancellationToken cancellationToken
    ) =>
        Task.FromResult<IReadOnlyList<string>>([
            $"work/{resource.Name}",
            $"code/work/{resource.Name}",
        ]);

    protected override async Task<DateTimeOffset?> CancelAsync(
        IWorkGrain grain,
        CancellationToken cancellationToken
    ) => (await grain.CancelAsync(cancellationToken)).EndedAt;

    private ListedResource ToListed(WorkSummary task)
    {
        var subject = task.Subject?.Split('@')[0] ?? "";
        ResourceRef? scope = task.Kind switch
        {
            FlowRunDocument.Kind => new(DeletionKinds.Flow, subject),
            _ when ModelRule.TaskKinds.Contains(task.Kind) => new(DeletionKinds.Model, subject),
            _ when DatasetRule.TaskKinds.Contains(task.Kind) => new(DeletionKinds.Dataset, subject),
            _ => null,
        };
        return new(new(Kind, task.Id), task.SubmittedAt, $"{task.Kind} {subject}", scope)
        {
            IsLeftover = task.Kind is PublishWork.Kind or ImportWork.Kind or ValidateWork.Kind,
        };
    }
}
