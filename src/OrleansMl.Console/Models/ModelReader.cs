using Orleans;
using OrleansMl.Console.Layout;
using OrleansMl.Console.Security;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Models;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Core.Serving.Residency;
using OrleansMl.Core.Serving.Statistics;
using OrleansMl.Gateway.Comparisons;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.Comparisons;
using OrleansMl.Services.Serving.Rollout;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Console.Models;

/// <summary>Reads models, subject to the viewer's permissions.</summary>
internal sealed class ModelReader(
    IGrainFactory grains,
    ICatalog catalog,
    AccessPolicy policy,
    IServingStatistics statistics,
    IModelResidency residency,
    ModelRoutes routes,
    VersionWarmUp warmUp,
    ModelReviews reviews,
    BatchScores batches,
    TimeProvider time
)
{
    /// <summary>Returns a page of models, newest first.</summary>
    public Task<Listing<ModelSummary>> ListAsync(
        Caller viewer,
        string? prefix,
        int offset,
        int size,
        CancellationToken cancellationToken
    ) =>
        Listing<ModelSummary>.ReadAsync(
            catalog,
            new CatalogQuery(CatalogKinds.Model, [], prefix, offset, size)
            {
                Names = policy.Visible(viewer.Grant, Permission.Read, ResourceKind.Model),
            },
            viewer,
            model => model.Name,
            cancellationToken
        );

    /// <summary>Returns a page of a model's versions, newest first.</summary>
    public Task<Listing<ModelVersionSummary>> ListVersionsAsync(
        Caller viewer,
        string model,
        int offset,
        int size,
        CancellationToken cancellationToken
    ) =>
        Listing<ModelVersionSummary>.ReadAsync(
            catalog,
            new CatalogQuery(CatalogKinds.ModelVersion, [], $"{model}@", offset, size),
            viewer,
            version => version.Id.Name,
            cancellationToken
        );

    /// <exception cref="NotFoundException">The model does not exist.</exception>
    /// <exception cref="RequestException">The viewer cannot access the model.</exception>
    public async Task<ModelSnapshot> FindAsync(
        Caller viewer,
        string model,
        CancellationToken cancellationToken
    )
    {
        QueryReading.Name(model, "model");
        policy.RequireRead(viewer, ResourceKind.Model, model, ClientScope.Key);
        return await grains.GetGrain<IModelGrain>(model).GetAsync(cancellationToken)
            ?? throw new NotFoundException($"Model '{model}' was not found.");
    }

    /// <exception cref="NotFoundException">There is no such version.</exception>
    public async Task<ModelVersionSnapshot> FindVersionAsync(
        Caller viewer,
        string model,
        int version,
        CancellationToken cancellationToken
    )
    {
        await FindAsync(viewer, model, cancellationToken);
        return await grains.GetGrain<IModelGrain>(model).GetVersionAsync(version, cancellationToken)
            ?? throw new NotFoundException($"Model version {model}@{version} was not found.");
    }

    /// <summary>Returns what callers of an alias would notice if it moved to a version, or null. The viewer is already authorized.</summary>
    public async Task<string?> FindCallerWarningAsync(
        ModelSnapshot model,
        string alias,
        int version,
        CancellationToken cancellationToken
    )
    {
        var grain = grains.GetGrain<IModelGrain>(model.Name);
        return
            ModelSuccession.Holder(model, alias) is { } holder
            && await grain.GetVersionAsync(holder, cancellationToken) is { } served
            && await grain.GetVersionAsync(version, cancellationToken) is { } next
            ? SignatureChanges.Warn(served, next)
            : null;
    }

    /// <summary>Reads the score history of a model that the viewer is already authorized to see.</summary>
    public Task<ModelHistory> ReadHistoryAsync(string model, CancellationToken cancellationToken) =>
        HistoryReading.ReadAsync(
            grains,
            batches,
            model,
            HistoryReading.DefaultVersions,
            cancellationToken
        );

    /// <summary>Returns the version that serves requests which name none; null if it cannot be served.</summary>
    public async Task<ModelVersionSnapshot?> FindServedAsync(
        ModelSnapshot model,
        CancellationToken cancellationToken
    ) =>
        VersionReferences.NumberOf(model, "") is var version && model.IsServable(version)
            ? await grains
                .GetGrain<IModelGrain>(model.Name)
                .GetVersionAsync(version, cancellationToken)
            : null;

    /// <summary>Requires that a viewer may see a model's traffic and alerts, which are not shared with other projects.</summary>
    public void RequireOwner(Caller viewer, string model) =>
        policy.RequireRead(viewer, ResourceKind.Model, model, ClientScope.Key, ownerOnly: true);

    /// <summary>Returns a model's monitoring; null if it is not monitored.</summary>
    public async Task<(
        WatchPolicy Policy,
        WatchSnapshot Watch,
        IReadOnlyList<AlertSnapshot> Alerts
    )?> ReadMonitoringAsync(Caller viewer, string model, CancellationToken cancellationToken)
    {
        RequireOwner(viewer, model);
        if ((await routes.GetAsync(model, cancellationToken)).Serving.Policy.Watch is not { } watch)
            return null;

        var grain = grains.GetGrain<IModelWatchGrain>(model);
        try
        {
            return (
                watch,
                await grain.GetAsync(cancellationToken),
                await grain.GetAlertsAsync(cancellationToken)
            );
        }
        catch (NotFoundException)
        {
            // Monitoring was switched on or off a moment ago, and one silo does not know yet.
            return null;
        }
    }

    /// <summary>Returns a model's serving policy and its canary. The caller has checked <see cref="RequireOwner"/>.</summary>
    public async Task<(ServingPolicy Policy, CanaryStatus? Canary)> ReadRoutingAsync(
        string model,
        CancellationToken cancellationToken
    )
    {
        var serving = await grains.GetGrain<IModelServingGrain>(model).GetAsync(cancellationToken);
        if (serving.Policy.Traffic?.Canary is null)
            return (serving.Policy, null);

        var traffic = await grains.GetGrain<IModelTrafficGrain>(model).GetAsync(cancellationToken);
        return (serving.Policy, traffic.Canary);
    }

    /// <summary>Returns a model's current traffic. The caller has checked <see cref="RequireOwner"/>.</summary>
    public async Task<ModelMetricsSample> ReadAsync(
        string name,
        CancellationToken cancellationToken
    )
    {
        var serving = await grains.GetGrain<IModelServingGrain>(name).GetAsync(cancellationToken);
        var counted = statistics.ListAsync(name, cancellationToken);
        var index = residency.IndexAsync(cancellationToken);
        var traffic = serving.Policy.Traffic is null
            ? null
            : grains.GetGrain<IModelTrafficGrain>(name).GetAsync(cancellationToken);
        return new ModelMetricsSample(
            serving,
            await counted,
            traffic is null ? null : await traffic,
            [.. (await index).Where(residence => residence.Version.Name == name)],
            time.GetTimestamp()
        );
    }

    /// <summary>Approves or declines a proposed version, as the API does.</summary>
    public Task<ModelSnapshot> DecideAsync(
        ModelVersionId version,
        bool isApproved,
        int expected,
        string reason,
        string by,
        CancellationToken cancellationToken
    ) =>
        isApproved
            ? reviews.ApproveAsync(
                version,
                new ProposalRequest { Reason = reason, Expected = expected },
                by,
                cancellationToken
            )
            : grains
                .GetGrain<IModelGrain>(version.Name)
                .DecideAsync(version.Version, isApproved: false, reason, by, cancellationToken);

    /// <summary>Warms up a version on every serving silo, then points the alias at it, as the API does.</summary>
    public async Task MoveAliasAsync(
        string model,
        AliasMove move,
        CancellationToken cancellationToken
    )
    {
        if (move.Version is { } version)
            await warmUp.WarmAsync(new(model, version), cancellationToken);
        await grains.GetGrain<IModelGrain>(model).MoveAliasAsync(move, cancellationToken);
        routes.Invalidate(model);
    }
}
