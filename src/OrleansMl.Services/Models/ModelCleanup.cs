using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Tracking;
using OrleansMl.Services.Deletion;
using OrleansMl.Services.Serving.Prediction;
using OrleansMl.Services.Serving.Residency;
using OrleansMl.Services.Serving.Routing;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Models;

/// <summary>Removes what serving, monitoring and tracking hold of a deleted model.</summary>
internal sealed class ModelCleanup(
    IGrainFactory grains,
    ICatalog catalog,
    WorkKinds kinds,
    ServingSilos silos,
    RoutePush push,
    IResourceRows rows,
    ITrackedFiles files,
    ITrackingStore tracking,
    IEnumerable<IModelRegistry> registries,
    IEnumerable<ModelAttachment> attachments,
    CalledVersions called
)
{
    public const string TrafficNote =
        "A forced deletion removes the split, canary, bandit and shadow of the traffic policy. A restore does not bring them back.";

    /// <summary>Ends the experiment that sends requests to a version.</summary>
    public async Task StopTrafficAsync(
        ModelVersionId version,
        string by,
        CancellationToken cancellationToken
    )
    {
        var serving = grains.GetGrain<IModelServingGrain>(version.Name);
        var current = await serving.GetAsync(cancellationToken);
        if (
            current.Policy.Traffic is not { } traffic
            || await grains.GetGrain<IModelGrain>(version.Name).GetAsync(cancellationToken)
                is not { } model
            || !(
                await ActiveVersions.ListRoutedAsync(
                    grains,
                    model,
                    new(catalog, kinds, cancellationToken)
                )
            ).Contains(version.Version)
        )
            return;

        var policy = current.Policy with
        {
            Traffic = traffic with { Split = [], Canary = null, Bandit = null, Shadow = null },
        };
        await serving.SetAsync(
            new()
            {
                CommandId = $"delete-{current.Revision}",
                Policy = policy,
                Expected = current.Revision,
                By = by,
            },
            cancellationToken
        );
    }

    public async Task PurgeVersionAsync(ModelVersionId version, CancellationToken cancellationToken)
    {
        await files.DeleteAsync(
            FileRoot.OfVersion(version.Name, version.Version),
            "",
            cancellationToken
        );
        await PurgeAsync<IModelWatchGrain>(version.Name, version.Version, cancellationToken);
        await PurgeAsync<IModelResidencyGrain>(version.Name, version.Version, cancellationToken);
        await called.ForgetAsync(version, cancellationToken);

        // A loaded version keeps its file from being collected.
        await push.SendUnloadedAsync(version);
        await ModelResidency.CollectResponsesAsync(silos, async silo =>
        {
            await silo.UnloadAsync(version, cancellationToken);
            return true;
        });
    }

    /// <summary>Removes the policies and history of a model that has no versions left.</summary>
    public async Task PurgeModelAsync(string model, CancellationToken cancellationToken)
    {
        foreach (var attachment in attachments)
            await attachment.PurgeModelAsync(model, cancellationToken);

        await PurgeAsync<IModelGrain>(model, version: null, cancellationToken);
        await PurgeAsync<IModelServingGrain>(model, version: null, cancellationToken);
        await PurgeAsync<IModelTrafficGrain>(model, version: null, cancellationToken);
        await PurgeAsync<IModelWatchGrain>(model, version: null, cancellationToken);
        await PurgeAsync<IModelResidencyGrain>(model, version: null, cancellationToken);
        await rows.PurgeMonitoringAsync(model, cancellationToken);

        // The experiment that held the copies of the model's runs goes too, unless users have put something in it.
        if (
            await tracking.FindExperimentAsync(model, cancellationToken)
                is { IsDeleted: false, Tags.Count: 0 } experiment
            && await tracking.CountRunsAsync(
                new([experiment.Id]) { View = LifecycleView.All },
                cancellationToken
            ) == 0
            && !await registries
                .ToAsyncEnumerable()
                .AnyAsync(
                    async (registry, token) =>
                        await registry.UsesExperimentAsync(experiment.Id, token),
                    cancellationToken
                )
        )
        {
            var empty = new ResourceRef(DeletionKinds.Experiment, $"{experiment.Id}");
            await rows.TrashAsync(empty, cancellationToken);
            await rows.PurgeAsync(empty, cancellationToken);
        }
    }

    private Task PurgeAsync<TGrain>(string model, int? version, CancellationToken cancellationToken)
        where TGrain : IGrainWithStringKey =>
        grains
            .GetGrain<TGrain>(model)
            .AsReference<IPurgeableGrain>()
            .PurgeAsync(version, cancellationToken);
}
