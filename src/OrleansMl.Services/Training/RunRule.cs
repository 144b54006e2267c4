using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Tracking.Mirroring;
using OrleansMl.Services.Deletion.Planning;
using OrleansMl.Services.Deletion.Rules;

namespace OrleansMl.Services.Training;

internal sealed class RunRule(IGrainFactory grains, TimeProvider time)
    : CancellableRule<ITrainingRunGrain>(DeletionKinds.Run, grains, time)
{
    public override async Task<IEnumerable<ListedResource>> ListAsync(ClusterScan scan) =>
        (await scan.ReadAsync<TrainingRunSummary>(CatalogKinds.TrainingRun)).Select(
            run => new ListedResource(
                new(Kind, run.Id.Value),
                run.SubmittedAt,
                run.Model,
                new(DeletionKinds.Model, run.Model)
            )
        );

    public override async Task<IEnumerable<ResourceRef>> ListInUseAsync(
        IReadOnlyList<ListedResource> expired,
        ClusterScan scan
    ) =>
        (await scan.ReadVersionsAsync(expired.Select(run => run.Series!).ToHashSet()))
            .Select(version => version.Run?.Value)
            .OfType<string>()
            .Select(run => new ResourceRef(Kind, run));

    public override async Task<ResourceDescription?> DescribeAsync(
        ResourceRef resource,
        ClusterScan scan
    )
    {
        if (await GrainOf(resource).GetAsync(scan.Token) is not { } run)
            return null;

        var versions = (
            await scan.ReadAsync<ModelVersionSummary>(
                CatalogKinds.ModelVersion,
                $"{run.Spec.Model}@"
            )
        )
            .Where(version => version.Run == run.Id)
            .Select(version => new Dependent(new ResourceRef(DeletionKinds.Model, $"{version.Id}"))
            {
                IsBlocking = false,
            })
            .ToList();
        var federated = (await scan.ReadActiveAsync<FederatedJobSummary>(CatalogKinds.FederatedJob))
            .Where(job => run.Spec.SubmittedBy == $"federated/{job.Name}")
            .Select(job => new Dependent(new ResourceRef(DeletionKinds.FederatedJob, job.Name)));

        return new()
        {
            Dependents =
            [
                .. await FindActiveAsync(resource, run.Spec.SubmittedBy, run.EndedAt, scan),
                .. federated,
                .. versions,
            ],
            Tracked = new(DeletionKinds.TrackedRun, MirroredRunIds.OfTrainingRun(resource.Name)),
            IsRetained = versions.Count > 0,
            UsedUntil = run.EndedAt,
        };
    }

    public override Task<bool> IsReplacedAsync(ResourceRef resource, ClusterScan scan) =>
        Task.FromResult(false);

    public override Task<IReadOnlyList<string>> ListOwnersAsync(
        ResourceRef resource,
        CancellationToken cancellationToken
    ) => Task.FromResult<IReadOnlyList<string>>([$"run/{resource.Name}"]);

    protected override async Task<DateTimeOffset?> CancelAsync(
        ITrainingRunGrain grain,
        CancellationToken cancellationToken
    ) => (await grain.CancelAsync(cancellationToken)).EndedAt;
}
