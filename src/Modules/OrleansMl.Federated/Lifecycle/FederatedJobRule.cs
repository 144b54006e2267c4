using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Deletion.Planning;
using OrleansMl.Services.Deletion.Rules;

namespace OrleansMl.Federated.Lifecycle;

internal sealed class FederatedJobRule(IGrainFactory grains, TimeProvider time)
    : CancellableRule<IFederatedJobGrain>(DeletionKinds.FederatedJob, grains, time)
{
    public override string Precedes => DeletionKinds.Job;

    public override async Task<IEnumerable<ListedResource>> ListAsync(ClusterScan scan) =>
        (await scan.ReadAsync<FederatedJobSummary>(CatalogKinds.FederatedJob)).Select(
            job => new ListedResource(new(Kind, job.Name), job.SubmittedAt, job.Model)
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
                UsedUntil = job.EndedAt,
            }
            : null;

    public override Task<bool> IsReplacedAsync(ResourceRef resource, ClusterScan scan) =>
        Task.FromResult(false);

    public override Task<IReadOnlyList<string>> ListOwnersAsync(
        ResourceRef resource,
        CancellationToken cancellationToken
    ) => Task.FromResult<IReadOnlyList<string>>([$"federated/{resource.Name}"]);

    protected override async Task<DateTimeOffset?> CancelAsync(
        IFederatedJobGrain grain,
        CancellationToken cancellationToken
    ) => (await grain.CancelAsync(cancellationToken)).EndedAt;
}
