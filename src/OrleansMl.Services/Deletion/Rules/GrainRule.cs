using OrleansMl.Contracts.Deletion;
using OrleansMl.Core.Deletion;
using OrleansMl.Services.Deletion.Planning;

namespace OrleansMl.Services.Deletion.Rules;

/// <summary>The rule of a kind whose grain moves it to the trash.</summary>
internal abstract class GrainRule<TGrain>(string kind, IGrainFactory grains) : DeletionRule(kind)
    where TGrain : IGrainWithStringKey
{
    protected IGrainFactory Grains => grains;

    public override Task TrashAsync(
        ResourceRef resource,
        bool force,
        string by,
        CancellationToken cancellationToken
    ) => TrashableOf(resource).TrashAsync(resource.Version(), force, by, cancellationToken);

    public override Task RestoreAsync(
        ResourceRef resource,
        string by,
        CancellationToken cancellationToken
    ) => TrashableOf(resource).RestoreAsync(resource.Version(), by, cancellationToken);

    public override Task PurgeAsync(ResourceRef resource, CancellationToken cancellationToken) =>
        TrashableOf(resource).PurgeAsync(resource.Version(), cancellationToken);

    protected TGrain GrainOf(ResourceRef resource) =>
        grains.GetGrain<TGrain>(resource.Whole().Name);

    private ITrashableGrain TrashableOf(ResourceRef resource) =>
        GrainOf(resource).AsReference<ITrashableGrain>();
}
