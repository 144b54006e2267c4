using OrleansMl.Contracts.Deletion;
using OrleansMl.Core.Tracking;
using OrleansMl.Services.Deletion;
using OrleansMl.Services.Deletion.Planning;

namespace OrleansMl.Services.Tracking;

/// <summary>In the trash, an experiment is in MLflow's lifecycle stage "deleted". One that an MLflow client deleted can be purged here too.</summary>
internal sealed class ExperimentRule(ITrackingStore tracking, TrashRows trash)
    : DeletionRule(DeletionKinds.Experiment)
{
    public override async Task<IEnumerable<ListedResource>> ListAsync(ClusterScan scan)
    {
        List<ListedResource> listed = [];
        foreach (var experiment in await tracking.ListExperimentsAsync(projects: null, scan.Token))
        {
            if (experiment.IsDefault || experiment.IsDeleted)
                continue;

            // The cluster creates an experiment for each model that it trains.
            var isLeftover =
                await trash.FindAsync(new(DeletionKinds.Model, experiment.Name), scan.Token)
                    is not null
                && await tracking.CountRunsAsync(new([experiment.Id]), scan.Token) == 0;
            listed.Add(
                new(
                    new(Kind, experiment.Name),
                    DateTimeOffset.FromUnixTimeMilliseconds(experiment.CreationTime)
                )
                {
                    IsLeftover = isLeftover,
                }
            );
        }

        return listed;
    }

    public override async Task<ResourceDescription?> DescribeAsync(
        ResourceRef resource,
        ClusterScan scan
    )
    {
        if (
            await tracking.FindExperimentAsync(resource.Name, scan.Token) is not { } experiment
            || (experiment.IsDeleted && await trash.FindAsync(resource, scan.Token) is not null)
        )
            return null;

        return new()
        {
            Tracked = new(Kind, $"{experiment.Id}"),
            Obstacle = experiment.IsDefault
                ? "The default experiment cannot be deleted. Delete its runs instead."
                : null,
        };
    }
}
