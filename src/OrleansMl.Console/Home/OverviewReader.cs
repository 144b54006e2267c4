using OrleansMl.Console.Models;
using OrleansMl.Console.Training;
using OrleansMl.Contracts.Operations;
using OrleansMl.Contracts.Training;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Trust;

namespace OrleansMl.Console.Home;

/// <summary>What the overview shows.</summary>
internal sealed class OverviewReader(
    ClusterStatusReader cluster,
    RunReader runs,
    ActivityReader activity
)
{
    private const int Recent = 6;

    public async Task<(
        ClusterStatus Status,
        IReadOnlyList<ModelActivity> Models,
        IReadOnlyList<TrainingRunSummary> Runs
    )> ReadAsync(Caller viewer, CancellationToken cancellationToken)
    {
        var status = cluster.ReadAsync(viewer.Grant, cancellationToken);
        var recent = runs.ListAsync(viewer, Recent, cancellationToken);
        var models = activity.ReadAsync(viewer, cancellationToken);
        await Task.WhenAll(status, recent, models);
        return (await status, await models, (await recent).Items);
    }
}
