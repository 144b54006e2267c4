using Microsoft.Extensions.Options;
using Orleans;
using OrleansMl.Console.Layout;
using OrleansMl.Console.Trust;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training;
using OrleansMl.Core.Trust;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Trust;

namespace OrleansMl.Console.Training;

/// <summary>Runs as a viewer may see them.</summary>
internal sealed class RunReader(
    IGrainFactory grains,
    ICatalog catalog,
    AccessPolicy policy,
    ITrainingMetricsStore metrics,
    IOptions<ConsoleOptions> options
)
{
    private const int MostSeries = 4;

    /// <summary>The newest runs.</summary>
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

    /// <summary>A run.</summary>
    /// <exception cref="NotFoundException">There is none of this id.</exception>
    /// <exception cref="RequestException">The viewer may not see the run or its model.</exception>
    public async Task<TrainingRunSnapshot> FindAsync(
        Caller viewer,
        string id,
        CancellationToken cancellationToken
    )
    {
        QueryReading.Name(id, "training run");
        policy.RequireRead(viewer, ResourceKind.Task, id);
        var run =
            await grains.GetGrain<ITrainingRunGrain>(id).GetAsync(cancellationToken)
            ?? throw new NotFoundException($"Training run '{id}' was not found.");
        return viewer.Models.Permit(run.Spec.Model) ? run : throw viewer.DenyModel(run.Spec.Model);
    }

    /// <summary>Its stored points, thinned to what is drawn.</summary>
    public Task<IReadOnlyList<MetricPoint>> PointsAsync(
        TrainingRunId id,
        CancellationToken cancellationToken
    ) =>
        metrics.ReadAsync(
            id,
            series: null,
            options.Value.MaxPoints * MostSeries,
            cancellationToken
        );

    /// <summary>Its events from now on, the present state first.</summary>
    public IAsyncEnumerable<TrainingEvent> Watch(
        TrainingRunId id,
        CancellationToken cancellationToken
    ) => grains.GetGrain<ITrainingRunGrain>(id.Value).WatchAsync(cancellationToken);

    /// <summary>Stops a run.</summary>
    public Task<TrainingRunSnapshot> CancelAsync(
        TrainingRunId id,
        CancellationToken cancellationToken
    ) => grains.GetGrain<ITrainingRunGrain>(id.Value).CancelAsync(cancellationToken);
}
