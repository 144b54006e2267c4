using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Registry;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Trust;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Gateway.Mlflow.Registry;

/// <summary>Deletes a version or a whole model.</summary>
internal static class VersionDeletion
{
    /// <param name="call">The request.</param>
    /// <param name="model">The model.</param>
    /// <param name="version">The version; null deletes the model.</param>
    public static async Task DeleteAsync(MlflowCall call, RegistryModel model, int? version)
    {
        await call.RequireUpgradeAsync();
        var routes = call.Service<ModelRoutes>();
        if (model.State.IsServable(version ?? model.State.LatestVersion))
        {
            await RequireNoTrafficAsync(routes, model.Id, version, call.Aborted);
            await new VersionDependents(call, model.State, version).RequireNoneAsync();
        }

        var grain = call.Context.Grain<IModelGrain>(model.Id);
        await grain.DeleteAsync(version, Caller.Name(call.Context), call.Aborted);
        routes.Invalidate(model.Id);

        // The rows go last: whatever a crash leaves behind, the next deletion in this model finds through them.
        var store = call.Service<IRegistryStore>();
        var rows = await store.ListVersionsAsync([model.Id], CancellationToken.None);
        var remaining = await grain.GetAsync(CancellationToken.None);
        // An interrupted registration can have left files without a row.
        var numbers = rows.Select(row => row.Version).Union(model.State.Versions());
        foreach (var number in numbers.Where(number => remaining?.HasVersion(number) != true))
        {
            await call.Service<ITrackedFiles>()
                .DeleteAsync(FileRoot.OfVersion(model.Id, number), "", CancellationToken.None);
            await store.DeleteAsync(model.Id, number, CancellationToken.None);
        }
        if (version is null)
            await store.DeleteAsync(model.Id, version: null, CancellationToken.None);
    }

    private static async Task RequireNoTrafficAsync(
        ModelRoutes routes,
        string model,
        int? version,
        CancellationToken cancellationToken
    )
    {
        routes.Invalidate(model);
        var route = await routes.GetAsync(model, cancellationToken);
        var used = route
            .Traffic?.Versions.Append(route.Traffic.Shadow ?? 0)
            .FirstOrDefault(each => version is null || each == version);
        if (used > 0)
            throw new ConflictException(
                $"The traffic policy of '{model}' sends requests to version {used}, so that version cannot be deleted. Change the policy first: see 'oml model traffic {model}'."
            );
    }
}
