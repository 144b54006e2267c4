using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Deletion.Planning;
using OrleansMl.Services.Serving.Traffic;

namespace OrleansMl.Services.Serving.Routing;

/// <summary>Finds the model versions that are in use.</summary>
internal static class ActiveVersions
{
    /// <summary>Lists the versions that a model's traffic policy sends requests to.</summary>
    public static Task<List<int>> ListRoutedAsync(
        IGrainFactory grains,
        ModelSnapshot model,
        ClusterScan scan
    ) => scan.OnceAsync<List<int>>($"routed {model.Name}", async () =>
        {
            var serving = await grains
                .GetGrain<IModelServingGrain>(model.Name)
                .GetAsync(scan.Token);
            if (serving.Policy.Traffic is null)
                return [];

            var routing = await grains
                .GetGrain<IModelTrafficGrain>(model.Name)
                .GetRoutingAsync(scan.Token);
            return TrafficPlan.Create(model, routing) is { } plan
                ? [.. plan.Versions, plan.Shadow ?? 0]
                : [];
        });

    /// <summary>Checks whether a model version gets requests, is pinned, or is named by a definition or a running job.</summary>
    /// <param name="listUsages">Lists the direct references in the cluster. It is slow, and called only if nothing else decides.</param>
    public static async Task<bool> IsActiveAsync(
        IGrainFactory grains,
        ResourceRef version,
        Func<Task<IReadOnlyList<ResourceUsage>>> listUsages,
        ClusterScan scan
    )
    {
        var whole = version.Whole();
        var model = await scan.OnceAsync(whole.Name, () =>
            grains.GetGrain<IModelGrain>(whole.Name).GetAsync(scan.Token)
        );
        if (version.Version() is not { } number || model?.HasVersion(number) != true)
            return false;

        return model
                .Aliases.Values.Append(model.LatestVersion)
                .Concat(await ListRoutedAsync(grains, model, scan))
                .Contains(number)
            || (await scan.ReadAsync<RetentionSetting>(CatalogKinds.Pin)).Any(pin =>
                pin.Resource == version || pin.Resource == whole
            )
            || (await listUsages()).Any(usage =>
                usage.Target == version.Name && usage.Kind is null or ResourceKind.Model
            );
    }
}
