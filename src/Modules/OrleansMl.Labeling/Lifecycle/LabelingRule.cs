using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Labeling;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Deletion.Planning;
using OrleansMl.Services.Deletion.Rules;
using OrleansMl.Services.Lineage;

namespace OrleansMl.Labeling.Lifecycle;

internal sealed class LabelingRule(IGrainFactory grains, ResourceUsers users, LineageStubs stubs)
    : GrainRule<ILabelingGrain>(DeletionKinds.Labeling, grains)
{
    public override string Precedes => DeletionKinds.FeatureView;

    public override Task<IEnumerable<ListedResource>> ListAsync(ClusterScan scan) =>
        scan.ListAsync(CatalogKinds.Labeling, Kind);

    public override async Task<ResourceDescription?> DescribeAsync(
        ResourceRef resource,
        ClusterScan scan
    ) =>
        await GrainOf(resource).GetAsync(null, scan.Token) is null
            ? null
            : new() { Dependents = [.. await users.FindAsync(resource, scan)] };

    public override Task<IReadOnlyList<string>> ListOwnersAsync(
        ResourceRef resource,
        CancellationToken cancellationToken
    ) => Task.FromResult<IReadOnlyList<string>>([$"votes/{resource.Name}/"]);

    public override async Task TrashAsync(
        ResourceRef resource,
        bool force,
        string by,
        CancellationToken cancellationToken
    )
    {
        await MarkVersionsAsync(resource, isDeleted: true, cancellationToken);
        await base.TrashAsync(resource, force, by, cancellationToken);
    }

    public override async Task RestoreAsync(
        ResourceRef resource,
        string by,
        CancellationToken cancellationToken
    )
    {
        await base.RestoreAsync(resource, by, cancellationToken);
        await MarkVersionsAsync(resource, isDeleted: false, cancellationToken);
    }

    private async Task MarkVersionsAsync(
        ResourceRef resource,
        bool isDeleted,
        CancellationToken cancellationToken
    )
    {
        foreach (
            var version in (await GrainOf(resource).GetAsync(null, cancellationToken))?.Versions
                ?? []
        )
            await stubs.MarkAsync(
                LineageNodeIds.OfLabeling($"{resource.Name}@{version}"),
                isDeleted,
                cancellationToken
            );
    }
}
