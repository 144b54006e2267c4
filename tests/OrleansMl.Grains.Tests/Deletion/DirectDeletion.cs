using OrleansMl.Contracts.Datasets;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Deletion;

namespace OrleansMl.Grains.Tests.Deletion;

/// <summary>The calls that delete a grain's resource, for clusters without the deletion service.</summary>
internal static class DirectDeletion
{
    public static async Task TrashAndPurgeAsync(this IGrain grain, int? version = null)
    {
        var resource = grain.AsReference<ITrashableGrain>();
        await resource.TrashAsync(version, force: true, "test", GrainCluster.Cancel);
        await resource.PurgeAsync(version, GrainCluster.Cancel);
    }

    public static async Task PruneAsync(this IDatasetGrain dataset, int? version)
    {
        RequestContext.Set(DatasetVersionPruner.PruningHeader, true);
        await dataset.DeleteAsync(version, GrainCluster.Cancel);
    }
}
