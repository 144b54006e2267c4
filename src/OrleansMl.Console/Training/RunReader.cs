using Microsoft.Extensions.Options;
using Orleans;
using OrleansMl.Console.Layout;
using OrleansMl.Console.Security;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Forms;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Console.Training;

/// <summary>Reads runs, subject to the viewer's permissions.</summary>
internal sealed class RunReader(
    IGrainFactory grains,
    ICatalog catalog,
    AccessPolicy policy,
    ITrainingMetricsStore metrics,
    IOptions<ConsoleOptions> options
)
{
    private const int MaxSeries = 4;

    /// <summary>Lists the newest runs.</summary>
    public Task<Listing<TrainingRunSummary>> ListAsync(
        Caller viewer,
        int most,
        CancellationToken cancellationToken
    ) =>
        Listing<TrainingRunSummary>.ReadAsync(
            catalog,
            new CatalogQuery(CatalogKinds.TrainingRun, [], Limit: most)
            {
                Names = policy.Visible(viewer.Grant, Permission.Read, ResourceKind.Task),
            },
            viewer,
            run => run.Model,
            cancellationToken
        );

    /// <exception cref="NotFoundException">The run does not exist.</exception>
    /// <exception cref="RequestException">The viewer may not see the run or its model.</exception>
    public async Task<TrainingRunSnapshot> FindAsync(
        Caller viewer,
        string id,
        CancellationToken cancellationToken
    )
    {
        QueryReading.Name(id, "training run");
        policy.RequireRead(viewer, ResourceKind.Task, id);
        var run = await ReadAsync(id, cancellationToken);
        return viewer.Models.Permit(run.Spec.Model) ? run : throw viewer.DenyModel(run.Spec.Model);
    }

    /// <summary>Returns a run without checking who may see it.</summary>
    /// <exception cref="NotFoundException">The run does not exist.</exception>
    public async Task<TrainingRunSnapshot> ReadAsync(
        string id,
        CancellationToken cancellationToken
    ) =>
        await grains.GetGrain<ITrainingRunGrain>(id).GetAsync(cancellationToken)
        ?? throw new NotFoundException($"Training run '{id}' was not found.");

    /// <summary>Returns a run's settings; null if its configuration cannot be parsed.</summary>
    public async Task<RunSettings?> ReadSettingsAsync(
        TrainingRunSnapshot run,
        CancellationToken cancellationToken
    )
    {
        var id = run.Spec.Dataset;
        var dataset = await grains
            .GetGrain<IDatasetGrain>(id.Name)
            .GetPublicVersionAsync(id.Version, cancellationToken);

        // A later dataset of the same name, or a changed privacy policy, would give other settings than the run had.
        var isSame =
            dataset?.CreatedAt <= run.SubmittedAt
            && dataset.Policy is null
            && run.Spec.DatasetPolicy is null;
        return RunSettings.Of(run.Spec, isSame ? dataset : null);
    }

    /// <summary>Returns a run's curves, thinned to what can be drawn.</summary>
    public async Task<IReadOnlyList<RunChart>> ReadChartsAsync(
        TrainingRunSnapshot run,
        RunSettings? settings,
        CancellationToken cancellationToken
    ) =>
        LearningCurves.Of(
            await metrics.ReadAsync(
                run.Id,
                series: null,
                options.Value.MaxPoints * MaxSeries,
                cancellationToken
            ),
            settings?.Config
        );

    /// <summary>Queues a failed or cancelled run again.</summary>
    public Task<TrainingRunSnapshot> ResumeAsync(
        TrainingRunId id,
        CancellationToken cancellationToken
    ) => grains.GetGrain<ITrainingRunGrain>(id.Value).ResumeAsync(cancellationToken);

    public Task<TrainingRunSnapshot> CancelAsync(
        TrainingRunId id,
        CancellationToken cancellationToken
    ) => grains.GetGrain<ITrainingRunGrain>(id.Value).CancelAsync(cancellationToken);
}
