using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Features;
using OrleansMl.Contracts.Lineage;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Features;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Grains.Operations;
using OrleansMl.Services.Features;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Projects;

namespace OrleansMl.Grains.Features;

/// <summary>
/// Stores the versions of a feature view. Reads are served from the snapshot of <see cref="FeatureSnapshotGrain"/>.
/// </summary>
[GrainType("feature-view")]
internal sealed partial class FeatureViewGrain(
    [PersistentState("feature-view", GrainStorageNames.Default)]
        IPersistentState<FeatureViewState> storage,
    FeatureViews views,
    FeatureStore store,
    Derivations derivations,
    ModelScopeGuard scope,
    ICatalog catalog,
    TimeProvider time,
    IGrainContext context,
    ILogger<FeatureViewGrain> logger
) : Grain, IFeatureViewGrain, IMovableGrain
{
    private const int MaxVersions = 50;
    private readonly DurableState<FeatureViewState> _state = new(storage, context, logger);
    private readonly CatalogPublisher _catalog = new(context, catalog, logger);

    private string Name => this.GetPrimaryKeyString();

    private IFeatureSnapshotGrain Snapshots =>
        GrainFactory.GetGrain<IFeatureSnapshotGrain>(IFeatureSnapshotGrain.Key);

    void IMovableGrain.MoveTo(SiloAddress silo) => _state.MoveTo(silo);

    public override async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        using var culture = InvariantCultureScope.Enter();

        // A silo may have failed after writing the state but before updating the catalog and the snapshot.
        if (_state.Current.Versions.Count == 0)
            return;
        await _catalog.PublishAsync(Row);
        await SyncSnapshotAsync();
    }

    public async Task<FeatureViewSnapshot> SaveAsync(
        string document,
        string by,
        CancellationToken cancellationToken
    )
    {
        if (!ResourceName.IsValid(Name))
            throw new InvalidInputException(
                $"'{Name}' is not a valid feature view name: expected 1 to {ResourceName.MaxLength} lower-case letters, digits, '.', '_' and '-', beginning with a letter or digit."
            );
        if (!FeatureViewDocument.TryParse(document, out var view, out var errors))
            throw DocumentError.ToException("feature view", errors);
        await scope.RequireAsync(ChangeNotes.Grant, view.GetUses(), cancellationToken);

        var state = _state.Current;
        if (state.Trashed is not null)
            throw TrashErrors.NameIsTaken(DeletionKinds.FeatureView, Name);

        var newest = state.Versions is [.., var last] ? last : null;
        var resolved = await views.ResolveAsync(Name, view, cancellationToken);
        var isUnchanged = newest is not null && resolved.Continues(Describe(newest));
        var version = new FeatureViewVersion
        {
            Version = isUnchanged ? newest!.Version : state.LastVersion + 1,
            Document = document,
            Keys = resolved.Keys,
            Features = resolved.Features,
            Of = resolved.Base,
            SavedAt = time.GetUtcNow(),
            SavedBy = ChangeNotes.CallerOr(by),
        };

        List<FeatureViewVersion> kept = [];
        foreach (var old in state.Versions.Where(old => old.Version != version.Version))
        {
            // Delete versions from which nothing was derived.
            if (await IsUsedAsync(old.Version, cancellationToken))
                kept.Add(old);
            else
                await RemoveLineageAsync(old.Version, cancellationToken);
        }
        if (kept.Count >= MaxVersions)
            throw new ConflictException(
                $"Feature view '{Name}' already has {kept.Count} versions in use, which is the maximum. Create a new view."
            );

        // Record the lineage first, so that no version exists without it.
        var id = $"{Name}@{version.Version}";
        if (!isUnchanged)
            await derivations.RecordAsync(
                new Derivation
                {
                    Made = LineageNodeIds.OfView(id),
                    Operation = "view",
                    Hash = Derivations.HashOf("view", id),
                    Inputs = [resolved.Source],
                    By = version.SavedBy,
                    At = version.SavedAt,
                },
                cancellationToken
            );

        await _state.CommitAsync(
            new FeatureViewState { LastVersion = version.Version, Versions = [.. kept, version] }
        );
        await _catalog.PublishAsync(Row);
        await SyncSnapshotAsync();
        return (await GetAsync(null, cancellationToken))!;
    }

    public async Task<FeatureViewSnapshot?> GetAsync(
        int? version,
        CancellationToken cancellationToken
    )
    {
        var versions = _state.Current.Versions;
        var found = versions.LastOrDefault(each => version is null || each.Version == version);
        if (found is null)
            return null;

        var snapshot = await Snapshots.GetAsync();
        var published = snapshot.Views.FirstOrDefault(view =>
            view.Name == Name && view.Version == found.Version
        );
        return Describe(found) with
        {
            Published = published?.Facts is { } facts
                ? facts with
                {
                    StaleSince = published.StaleSince(time.GetUtcNow()),
                }
                : null,
        };
    }

    public Task<FeatureResponse> ReadAsync(
        FeatureRequest request,
        CancellationToken cancellationToken
    ) => store.ReadAsync(request, cancellationToken);

    private async Task RemoveLineageAsync(int version, CancellationToken cancellationToken)
    {
        var view = LineageNodeIds.OfView($"{Name}@{version}");
        var lineage = await derivations.FollowAsync(view, forwards: false, cancellationToken);
        if (lineage.Steps.FirstOrDefault(step => step.Made == view) is { } derived)
            await derivations.RemoveAsync(derived, cancellationToken);
    }

    private async Task<bool> IsUsedAsync(int version, CancellationToken cancellationToken)
    {
        var snapshot = await Snapshots.GetAsync();
        if (snapshot.Views.Any(view => view.Of == $"{Name}@{version}"))
            return true;
        var lineage = await derivations.FollowAsync(
            LineageNodeIds.OfView($"{Name}@{version}"),
            forwards: true,
            cancellationToken
        );
        return lineage.Steps.Any(step => !LineageStubs.IsPurged(step));
    }

    private Task SyncSnapshotAsync() =>
        Snapshots.SetDesiredVersionsAsync(
            Name,
            [
                .. _state.Current.Versions.Select(version =>
                {
                    var view = FeatureViewDocument.Parse(version.Document);
                    return new PublishedView
                    {
                        Name = Name,
                        Version = version.Version,
                        Dataset = view.Dataset?.Name ?? view.Topic,
                        IsPinned = view.Dataset?.Version is not null,
                        Topic = view.Topic,
                        Of = version.Of,
                        StaleAfter = view.StaleAfter,
                    };
                }),
            ]
        );

    private FeatureViewSnapshot Describe(FeatureViewVersion version)
    {
        var view = FeatureViewDocument.Parse(version.Document);
        return new FeatureViewSnapshot
        {
            Name = Name,
            Version = version.Version,
            Versions = [.. _state.Current.Versions.Select(each => each.Version)],
            Document = version.Document,
            Description = view.Description,
            Owner = view.Owner.Length > 0 ? view.Owner : version.SavedBy,
            Source = version.Of is null
                ? view.Source
                : $"{(view.View is null ? "model" : "view")} {version.Of}",
            Of = version.Of,
            Keys = version.Keys,
            Features = version.Features,
            SavedAt = version.SavedAt,
            SavedBy = version.SavedBy,
        };
    }

    private CatalogChange Row()
    {
        if (_state.Current.Versions is not [.., var newest])
            return new CatalogChange(CatalogKinds.FeatureView, Name, null);
        var view = Describe(newest);
        return CatalogChange.Upsert(
            CatalogPublisher.Row(
                CatalogKinds.FeatureView,
                Name,
                "",
                newest.SavedAt,
                new FeatureViewSummary
                {
                    Name = Name,
                    Version = newest.Version,
                    Description = view.Description,
                    Owner = view.Owner,
                    Source = view.Source,
                    Keys = view.Keys,
                    Features = [.. view.Features.Select(feature => feature.Name)],
                    SavedAt = newest.SavedAt,
                }
            )
        );
    }
}
