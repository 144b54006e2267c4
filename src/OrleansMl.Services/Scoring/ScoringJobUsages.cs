using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Deletion.Planning;

namespace OrleansMl.Services.Scoring;

/// <summary>Lists the models of unfinished scoring jobs. Their datasets are protected by holds.</summary>
internal sealed class ScoringJobUsages : UsageSource
{
    public override UsageOrder Order => UsageOrder.ScoringJobs;

    public override async IAsyncEnumerable<ResourceUsage> ListAsync(ClusterScan scan)
    {
        foreach (
            var job in await scan.ReadActiveAsync<InferenceJobSummary>(CatalogKinds.InferenceJob)
        )
            yield return new(
                Dependent.Of(DeletionKinds.Job, job.Id),
                ResourceKind.Model,
                $"{job.Model}"
            );
    }
}
