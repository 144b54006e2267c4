using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Serving.Schedules;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Services.Deletion.Planning;

namespace OrleansMl.Services.Scoring;

/// <summary>Lists the models and datasets of schedules.</summary>
internal sealed class ScheduleUsages : UsageSource
{
    public override UsageOrder Order => UsageOrder.Schedules;

    public override async IAsyncEnumerable<ResourceUsage> ListAsync(ClusterScan scan)
    {
        foreach (
            var schedule in await scan.ReadAsync<BatchScheduleSummary>(CatalogKinds.BatchSchedule)
        )
        {
            var user = Dependent.Of(DeletionKinds.Schedule, schedule.Name);
            var batch = schedule.Batch;
            yield return new(user, ResourceKind.Model, $"{batch.Model}@{batch.Reference}")
            {
                Definition = schedule,
            };
            yield return ResourceUsage.Following(
                user,
                ResourceKind.Dataset,
                $"{batch.Dataset}@{batch.DatasetVersion}"
            ) with
            {
                Definition = schedule,
            };
            if (batch.Dataset is { } dataset)
                yield return ResourceUsage.Needing(
                    user,
                    ResourceUse.Read(ResourceKind.Dataset, dataset)
                );
        }
    }
}
