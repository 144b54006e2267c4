using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Tracking;

namespace OrleansMl.Mlflow.Stores;

/// <summary>Releases the files of purged runs and experiments. Registered versions keep their own references to theirs.</summary>
internal sealed class ArtifactPurge(ITrackedFiles files, ILoggedModelStore models)
    : ITrackingPurgeListener
{
    public Task PurgeRunAsync(TrackedRunInfo run, CancellationToken cancellationToken) =>
        files.DeleteAsync(FileRoot.OfRun(run.Id), "", cancellationToken);

    public async Task PurgeExperimentAsync(
        Experiment experiment,
        CancellationToken cancellationToken
    )
    {
        foreach (var model in await models.ListAsync(experiment.Id, cancellationToken))
            await files.DeleteAsync(FileRoot.OfLoggedModel(model.Id), "", cancellationToken);
        await models.DeleteAsync(experiment.Id, cancellationToken);
    }
}
