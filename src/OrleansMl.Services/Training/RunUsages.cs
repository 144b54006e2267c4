using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Deletion.Planning;

namespace OrleansMl.Services.Training;

/// <summary>Lists what unfinished training runs use, except their datasets, which are protected by holds.</summary>
internal sealed class RunUsages(IGrainFactory grains) : UsageSource
{
    public override UsageOrder Order => UsageOrder.TrainingRuns;

    public override async IAsyncEnumerable<ResourceUsage> ListAsync(ClusterScan scan)
    {
        foreach (
            var run in await scan.ReadActiveAsync<TrainingRunSummary>(CatalogKinds.TrainingRun)
        )
        {
            var user = Dependent.Of(DeletionKinds.Run, run.Id.Value);
            var snapshot = await grains
                .GetGrain<ITrainingRunGrain>(run.Id.Value)
                .GetAsync(scan.Token);
            yield return new(user, ResourceKind.Model, run.Model)
            {
                IsWrite = true,
                Definition = snapshot,
            };

            var spec = snapshot?.Spec;
            if (spec?.Start is { } start)
                yield return new(user, ResourceKind.Model, $"{start.Version}");
            if (spec?.Topic is { } topic)
                yield return new(user, ResourceKind.Topic, topic);
            foreach (var encoder in spec?.Encoders ?? [])
                yield return new(user, ResourceKind.Model, $"{encoder.Version}");
            foreach (
                var view in (spec?.Data?.Inputs ?? [])
                    .Select(input => input.Feature?.View)
                    .OfType<string>()
            )
                yield return new(user, ResourceKind.FeatureView, view);
        }
    }
}
