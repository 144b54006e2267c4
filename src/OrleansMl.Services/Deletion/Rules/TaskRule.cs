using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Search;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Tracking.Mirroring;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Deletion.Planning;
using OrleansMl.Services.Search;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Deletion.Rules;

/// <summary>A task takes its trials and steps along, but not the models and datasets that it produced. Retention keeps a task as long as the version that cites it.</summary>
internal sealed class TaskRule(IGrainFactory grains, WorkKinds kinds, TimeProvider time)
    : CancellableRule<IWorkGrain>(DeletionKinds.Task, grains, time)
{
    public override async Task<IEnumerable<ListedResource>> ListAsync(ClusterScan scan) =>
        (await scan.ReadAsync<WorkSummary>(CatalogKinds.Work)).Select(ToListed);

    public override async Task<IEnumerable<ResourceRef>> ListInUseAsync(
        IReadOnlyList<ListedResource> expired,
        ClusterScan scan
    )
    {
        var models = expired
            .Where(task => task.Scope?.Kind == DeletionKinds.Model)
            .Select(task => task.Scope!.Name)
            .ToHashSet();

        List<ResourceRef> cited = [];
        foreach (var version in await scan.ReadVersionsAsync(models))
            cited.AddRange(await scan.FindTasksAsync(new(DeletionKinds.Model, $"{version.Id}")));
        return cited;
    }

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
            Dependents =
            [
                .. await FindActiveAsync(resource, task.Spec.SubmittedBy, task.EndedAt, scan),
                .. await FindCitingAsync(task, scan),
            ],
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

    /// <summary>Lists the existing version that a task is about, or that a search produced.</summary>
    private async Task<List<Dependent>> FindCitingAsync(WorkSnapshot task, ClusterScan scan)
    {
        var version = task is { Spec.Kind: SearchWork.Kind, Result: { } result }
            ? new(
                DeletionKinds.Model,
                $"{JsonSerializer.Deserialize<SearchState>(result, ContractsJson.Options)?.Version}"
            )
            : SubjectOf(task.Spec.Kind, task.Subject ?? "");
        if (version?.Version() is not { } number)
            return [];

        var name = version.Whole().Name;
        var exists =
            version.Kind == DeletionKinds.Model
                ? (
                    await scan.OnceAsync(name, () =>
                        Grains.GetGrain<IModelGrain>(name).GetAsync(scan.Token)
                    )
                )?.HasVersion(number)
                : (
                    await scan.OnceAsync(name, () =>
                        Grains.GetGrain<IDatasetGrain>(name).GetAsync(scan.Token)
                    )
                )?.Versions.Contains(number);
        return exists == true ? [new(version) { IsBlocking = false, Retains = true }] : [];
    }

    private ResourceRef? SubjectOf(string kind, string subject) =>
        kinds.TraitsOf(kind).DeletedWith is { } owner ? new(owner, subject) : null;

    private ListedResource ToListed(WorkSummary task)
    {
        var subject = task.Subject?.Split('@')[0] ?? "";
        var scope = SubjectOf(task.Kind, subject);
        return new(new(Kind, task.Id), task.SubmittedAt, $"{task.Kind} {subject}", scope)
        {
            IsLeftover = kinds.TraitsOf(task.Kind).IsLeftover,
        };
    }
}
