using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Events;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Core.Tracking;
using OrleansMl.Services.Deletion;

namespace OrleansMl.Gateway.Projects;

/// <summary>Finds the resources that a change to a project would affect.</summary>
internal sealed class ProjectContents(
    ICatalog catalog,
    IEventLog events,
    ITrackingStore tracking,
    IEnumerable<IModelRegistry> registries
)
{
    private static readonly (string Rows, ResourceKind Kind)[] Catalogued =
    [
        (CatalogKinds.Dataset, ResourceKind.Dataset),
        (CatalogKinds.FeatureView, ResourceKind.FeatureView),
        (CatalogKinds.Labeling, ResourceKind.Labeling),
        (CatalogKinds.Model, ResourceKind.Model),
        (CatalogKinds.Flow, ResourceKind.Flow),
        (CatalogKinds.BatchSchedule, ResourceKind.Schedule),
        (CatalogKinds.FederatedJob, ResourceKind.FederatedJob),
        (CatalogKinds.TrainingRun, ResourceKind.Task),
        (CatalogKinds.InferenceJob, ResourceKind.Task),
        (CatalogKinds.Work, ResourceKind.Task),
    ];

    /// <summary>Describes one resource whose name has a project's prefix; null if there is none.</summary>
    public async Task<string?> FindPrefixedAsync(
        string project,
        CancellationToken cancellationToken
    )
    {
        var prefix = $"{project}.";
        foreach (var (rows, kind) in Catalogued)
        {
            var query = new CatalogQuery(rows, [], prefix, Limit: 1);
            if (await catalog.ListAsync(query, cancellationToken) is [var entry])
                return $"{kind.Noun()} '{entry.Key}'";
        }

        foreach (var kind in DeletionKinds.All)
        {
            if (
                await catalog.ListAsync(
                    new(CatalogKinds.Trash, [], $"{kind}/{prefix}", Limit: 1),
                    cancellationToken
                )
                is [var trashed]
            )
                return $"{trashed.Key.TrimEnd()} (in the trash)";
        }

        // A model without versions is not in the catalog, and its registered name can have a prefix that its model's name lacks.
        foreach (var registry in registries)
        {
            foreach (var (_, name) in await registry.ListAsync(cancellationToken))
            {
                if (name.StartsWith(prefix, StringComparison.Ordinal))
                    return $"registered model '{name}'";
            }
        }

        foreach (
            var experiment in await tracking.ListExperimentsAsync(
                [project, ProjectSnapshot.DefaultName],
                cancellationToken
            )
        )
        {
            if (
                experiment.Name.StartsWith(prefix, StringComparison.Ordinal)
                && (
                    experiment.Project != project
                    || await IsInUseAsync(experiment, cancellationToken)
                )
            )
                return $"experiment '{experiment.Name}'";
        }

        var topics = await events.ListTopicsAsync(cancellationToken);
        return topics
            .Where(topic => topic.Name.StartsWith(prefix, StringComparison.Ordinal))
            .Select(topic => $"topic '{topic.Name}'")
            .FirstOrDefault();
    }

    /// <summary>Checks whether a resource exists.</summary>
    public async Task<bool> ExistsAsync(
        ResourceKind kind,
        string name,
        CancellationToken cancellationToken
    )
    {
        if (kind == ResourceKind.Topic)
            return (await events.ListTopicsAsync(cancellationToken)).Any(each => each.Name == name);

        var only = NameFilter.OwnedBy(ProjectTable.Empty) with
        {
            Shared = new HashSet<string> { name },
        };
        foreach (var (rows, _) in Catalogued.Where(each => each.Kind == kind))
        {
            var query = new CatalogQuery(rows, [], name, Limit: 1) { Names = only };
            if (await catalog.ListAsync(query, cancellationToken) is [_])
                return true;
        }
        return false;
    }

    // A default experiment cannot be deleted, so it counts only while it has runs.
    private async Task<bool> IsInUseAsync(
        Experiment experiment,
        CancellationToken cancellationToken
    ) =>
        experiment.IsDefault
            ? (
                await tracking.SearchRunsAsync(
                    new([experiment.Id]) { Limit = 1 },
                    cancellationToken
                )
            )
                .Items
                .Count > 0
            : !experiment.IsDeleted;
}
