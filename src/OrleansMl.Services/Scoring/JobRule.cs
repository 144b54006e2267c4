using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Deletion.Planning;
using OrleansMl.Services.Deletion.Rules;

namespace OrleansMl.Services.Scoring;

/// <summary>A scoring job's output dataset is a resource of its own, and stays.</summary>
internal sealed class JobRule(IGrainFactory grains, TimeProvider time)
    : CancellableRule<IInferenceJobGrain>(DeletionKinds.Job, grains, time)
{
    public override async Task<IEnumerable<ListedResource>> ListAsync(ClusterScan scan) =>
        (await scan.ReadAsync<InferenceJobSummary>(CatalogKinds.InferenceJob)).Select(
            job => new ListedResource(new(Kind, job.Id), job.SubmittedAt, job.Model.Name)
        );

    public override async Task<ResourceDescription?> DescribeAsync(
        ResourceRef resource,
        ClusterScan scan
    ) =>
        await GrainOf(resource).GetAsync(scan.Token) is { } job
            ? new()
            {
                Dependents = await FindActiveAsync(
                    resource,
                    job.Spec.SubmittedBy,
                    job.EndedAt,
                    scan
                ),
                Notes = job.ResultDataset is { } output
                    ? [$"The output dataset {output} is not deleted with the job."]
                    : [],
                UsedUntil = job.EndedAt,
            }
            : null;

    public override Task<bool> IsReplacedAsync(ResourceRef resource, ClusterScan scan) =>
        Task.FromResult(false);

    public override Task<IReadOnlyList<string>> ListOwnersAsync(
        ResourceRef resource,
        CancellationToken cancellationToken
    ) => Task.FromResult<IReadOnlyList<string>>([$"job/{resource.Name}"]);

    protected override async Task<DateTimeOffset?> CancelAsync(
        IInferenceJobGrain grain,
        CancellationToken cancellationToken
    ) => (await grain.CancelAsync(cancellationToken)).EndedAt;
}
