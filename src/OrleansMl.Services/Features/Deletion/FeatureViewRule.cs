using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Features;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Deletion.Planning;
using OrleansMl.Services.Deletion.Rules;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Services.Features.Deletion;

internal sealed class FeatureViewRule(
    IGrainFactory grains,
    ResourceUsers users,
    Derivations derivations
) : GrainRule<IFeatureViewGrain>(DeletionKinds.FeatureView, grains)
{
    public override Task<IEnumerable<ListedResource>> ListAsync(ClusterScan scan) =>
        scan.ListAsync(CatalogKinds.FeatureView, Kind);

    public override async Task<ResourceDescription?> DescribeAsync(
        ResourceRef resource,
        ClusterScan scan
    )
    {
        if (await GrainOf(resource).GetAsync(null, scan.Token) is not { } view)
            return null;

        // A model depends on a view through the training set that was joined from it.
        List<Dependent> dependents = [];
        Queue<string> pending = new(
            view.Versions.Select(version => LineageNodeIds.OfView($"{view.Name}@{version}"))
        );
        HashSet<string> seen = [];
        while (pending.TryDequeue(out var node))
        {
            foreach (var step in await derivations.FindUsesAsync(node, scan.Token))
            {
                if (!seen.Add(step.Made))
                    continue;

                pending.Enqueue(step.Made);
                if (
                    ResourceRefs.OfHolder(step.Made) is { Kind: DeletionKinds.Model } model
                    && step.DeletedAt is null
                )
                    dependents.Add(
                        new(
                            $"model {model.Name}",
                            model,
                            await ActiveVersions.IsActiveAsync(
                                Grains,
                                model,
                                () => users.ListDirectAsync(scan),
                                scan
                            )
                        )
                    );
            }
        }

        return new() { Dependents = [.. dependents, .. await users.FindAsync(resource, scan)] };
    }

    public override Task<IReadOnlyList<string>> ListOwnersAsync(
        ResourceRef resource,
        CancellationToken cancellationToken
    ) => Task.FromResult<IReadOnlyList<string>>([$"feature/{resource.Name}@"]);
}
