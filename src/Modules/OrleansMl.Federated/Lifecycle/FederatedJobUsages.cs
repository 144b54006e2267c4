using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Deletion.Planning;

namespace OrleansMl.Federated.Lifecycle;

/// <summary>Lists the models of unfinished federated jobs. Their datasets are protected by holds.</summary>
internal sealed class FederatedJobUsages(IGrainFactory grains) : UsageSource
{
    public override UsageOrder Order => UsageOrder.OtherJobs;

    public override async IAsyncEnumerable<ResourceUsage> ListAsync(ClusterScan scan)
    {
        foreach (
            var job in await scan.ReadActiveAsync<FederatedJobSummary>(CatalogKinds.FederatedJob)
        )
        {
            var user = Dependent.Of(DeletionKinds.FederatedJob, job.Name);
            yield return new(user, ResourceKind.Model, job.Model)
            {
                IsWrite = true,
                Definition = job,
            };

            var current = await grains.GetGrain<IFederatedJobGrain>(job.Name).GetAsync(scan.Token);
            foreach (
                var version in new[]
                {
                    current?.Spec.Model.Start,
                    current?.Version,
                }.OfType<ModelVersionId>()
            )
                yield return new(user, ResourceKind.Model, $"{version}");
        }
    }
}
