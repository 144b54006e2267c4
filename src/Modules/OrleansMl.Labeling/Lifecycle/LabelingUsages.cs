using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Labeling;
using OrleansMl.Core.Operations;
using OrleansMl.Labeling.Documents;
using OrleansMl.Services.Deletion.Planning;

namespace OrleansMl.Labeling.Lifecycle;

/// <summary>Lists the datasets and models that labelings' documents name.</summary>
internal sealed class LabelingUsages(IGrainFactory grains) : UsageSource
{
    public override UsageOrder Order => UsageOrder.Documents;

    public override async IAsyncEnumerable<ResourceUsage> ListAsync(ClusterScan scan)
    {
        foreach (var labeling in await scan.ReadAsync<LabelingSummary>(CatalogKinds.Labeling))
        {
            if (
                await grains.GetGrain<ILabelingGrain>(labeling.Name).GetAsync(null, scan.Token)
                is not { } saved
            )
                continue;

            var user = Dependent.Of(DeletionKinds.Labeling, labeling.Name);
            foreach (var name in ResourceUsage.FindNames(saved.Document))
                yield return ResourceUsage.Following(user, kind: null, name);
            if (!LabelingDocument.TryParse(saved.Document, out var document, out _))
                continue;

            foreach (var use in document.GetUses(labeling.Name).Where(use => !use.IsWrite))
                yield return ResourceUsage.Needing(user, use);
        }
    }
}
