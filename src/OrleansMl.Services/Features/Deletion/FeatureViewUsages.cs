using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Features;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Deletion.Planning;

namespace OrleansMl.Services.Features.Deletion;

/// <summary>Lists the sources of feature views.</summary>
internal sealed class FeatureViewUsages(IGrainFactory grains) : UsageSource
{
    public override UsageOrder Order => UsageOrder.FeatureViews;

    // A view keeps an older version only if something was derived from it, so all its versions count.
    public override async IAsyncEnumerable<ResourceUsage> ListAsync(ClusterScan scan)
    {
        foreach (var summary in await scan.ReadAsync<FeatureViewSummary>(CatalogKinds.FeatureView))
        {
            var grain = grains.GetGrain<IFeatureViewGrain>(summary.Name);
            foreach (var number in (await grain.GetAsync(null, scan.Token))?.Versions ?? [])
            {
                if (
                    (await grain.GetAsync(number, scan.Token))?.Source.Split(' ')
                    is not [var type, var source]
                )
                    continue;

                var user = new Dependent(
                    $"feature view '{summary.Name}@{number}'",
                    new(DeletionKinds.FeatureView, summary.Name)
                );
                ResourceUsage usage = type switch
                {
                    "model" => new(user, ResourceKind.Model, source),
                    "view" => new(user, ResourceKind.FeatureView, source),
                    "topic" => new(user, ResourceKind.Topic, source),
                    _ => ResourceUsage.Following(user, ResourceKind.Dataset, source),
                };
                yield return usage with
                {
                    Definition = summary,
                };
            }
        }
    }
}
