using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Features;
using OrleansMl.Contracts.Lineage;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Features;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Trust;
using OrleansMl.Grains.Operations;
using OrleansMl.Services.Features;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Operations;

namespace OrleansMl.Grains.Features;

/// <summary>A feature view's versions. What answers are given from is <see cref="FeatureSnapshotGrain"/>'s.</summary>
[GrainType("feature-view")]
internal sealed class FeatureViewGrain(
    [PersistentState("feature-view", GrainStorageNames.Default)]
        IPersistentState<FeatureViewState> storage,
    FeatureViews views,
    FeatureStore store,
    Derivations derivations,
    ICatalog catalog,
    IClusterUpgrade upgrade,
    TimeProvider time,
    IGrainContext context,
    ILogger<FeatureViewGrain> logger
) : Grain, IFeatureViewGrain
{
    private const int MaxVersions = 50;
    private const int MaxNamed = 5;
    private readonly DurableState<FeatureViewState> _state = new(storage, context, logger);
    private readonly CatalogPublisher _catalog = new(context, catalog, logger);

    private string Name => this.GetPrimaryKeyString();

    private IFeatureSnapshotGrain Snapshots =>
        GrainFactory.GetGrain<IFeatureSnapshotGrain>(IFeatureSnapshotGrain.Key);

    public override async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        // A silo may have died between the state and these.
        if (_state.Current.Versions.Count == 0)
            return;
        await _catalog.PublishAsync(Row);
        await WantAsync();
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
            throw DocumentError.Refuse("feature view", errors);
        if (view.IsNewerThan020)
            await upgrade.RequireAsync(
                IClusterUpgrade.Since020,
                "Feature views without a time column, or with the keys aggregation, window, ttl, available_at, gap, event_id or corrections,",
                cancellationToken
            );
        var state = _state.Current;
        var newest = state.Versions is [.., var last] ? last : null;
        var met = await views.MeetAsync(Name, view, cancellationToken);
        var same =
            newest is not null
            && newest.Of == met.Base
            && FeatureViewDocument.Parse(newest.Document).Meaning == view.Meaning;
        var version = new FeatureViewVersion
        {
            Version = same ? newest!.Version : state.LastVersion + 1,
            Document = document,
            Keys = met.Keys,
            Features = met.Features,
            Of = met.Base,
            SavedAt = time.GetUtcNow(),
            SavedBy = ChangeNotes.CallerOr(by),
        };
        List<FeatureViewVersion> kept = [];
        foreach (var old in state.Versions.Where(old => old.Version != version.Version))
        {
            // What nothing was made of, nobody will ask for again.
            if (await IsUsedAsync(old.Version, cancellationToken))
                kept.Add(old);
            else
                await ForgetAsync(old.Version, cancellationToken);
        }
        if (kept.Count >= MaxVersions)
            throw new ConflictException(
                $"Feature view '{Name}' already has the maximum of {kept.Count} versions in use. Create a new view."
            );
        // Before the version is there, so that none is without.
        var id = $"{Name}@{version.Version}";
        if (!same)
            await derivations.RecordAsync(
                new Derivation
                {
                    Made = Things.OfView(id),
                    Operation = "view",
                    Hash = Derivations.HashOf("view", id),
                    Inputs = [met.Source],
                    By = version.SavedBy,
                    At = version.SavedAt,
                },
                cancellationToken
            );
        await _state.CommitAsync(
            new FeatureViewState { LastVersion = version.Version, Versions = [.. kept, version] }
        );
        await _catalog.PublishAsync(Row);
        await WantAsync();
        return (await GetAsync(null, cancellationToken))!;
    }

    public async Task<FeatureViewSnapshot?> GetAsync(
        int? version,
        CancellationToken cancellationToken
    )
    {
        var versions = _state.Current.Versions;
        var found = version is null
            ? (versions.Count > 0 ? versions[^1] : null)
            : versions.FirstOrDefault(each => each.Version == version);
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

    public async Task DeleteAsync(CancellationToken cancellationToken)
    {
        if (_state.Current.Versions.Count == 0)
            return;
        var users = await FindUsersAsync(cancellationToken);
        if (users.Count > 0)
            throw new ConflictException(
                $"Feature view '{Name}' cannot be deleted because it is used by {string.Join(", ", users.Take(MaxNamed))}{(users.Count > MaxNamed ? $" and {users.Count - MaxNamed} more" : "")}."
            );
        await Snapshots.WantAsync(Name, []);
        foreach (var version in _state.Current.Versions)
            await ForgetAsync(version.Version, cancellationToken);
        await catalog.RemoveAsync(CatalogKinds.FeatureView, Name, cancellationToken);
        // The number stays: a view of the same name later is another version.
        await _state.CommitAsync(_state.Current with { Versions = [] });
    }

    /// <summary>Model versions that callers are sent to, and views that are computed of this one.</summary>
    private async Task<IReadOnlyList<string>> FindUsersAsync(CancellationToken cancellationToken)
    {
        List<string> users = [];
        foreach (var version in _state.Current.Versions)
        {
            var lineage = await derivations.FollowAsync(
                Things.OfView($"{Name}@{version.Version}"),
                forwards: true,
                cancellationToken
            );
            foreach (var made in lineage.Steps.Select(step => step.Made).Distinct())
            {
                if (
                    made.StartsWith("model/", StringComparison.Ordinal)
                    && ModelVersionId.TryParse(made["model/".Length..], null, out var model)
                    && await GrainFactory
                        .GetGrain<IModelGrain>(model.Name)
                        .GetAsync(cancellationToken)
                        is { } known
                    && (
                        known.Aliases.Values.Contains(model.Version)
                        || known.LatestVersion == model.Version
                    )
                )
                    users.Add($"model {model}");
            }
        }
        var snapshot = await Snapshots.GetAsync();
        users.AddRange(
            snapshot
                .Views.Where(view => view.Of?.Split('@')[0] == Name && view.Name != Name)
                .Select(view => $"feature view {view.Id}")
        );
        return users;
    }

    private async Task ForgetAsync(int version, CancellationToken cancellationToken)
    {
        var view = Things.OfView($"{Name}@{version}");
        var lineage = await derivations.FollowAsync(view, forwards: false, cancellationToken);
        if (lineage.Steps.FirstOrDefault(step => step.Made == view) is { } made)
            await derivations.RemoveAsync(made, cancellationToken);
    }

    private async Task<bool> IsUsedAsync(int version, CancellationToken cancellationToken)
    {
        var snapshot = await Snapshots.GetAsync();
        if (snapshot.Views.Any(view => view.Of == $"{Name}@{version}"))
            return true;
        var lineage = await derivations.FollowAsync(
            Things.OfView($"{Name}@{version}"),
            forwards: true,
            cancellationToken
        );
        return lineage.Steps.Count > 0;
    }

    private Task WantAsync() =>
        Snapshots.WantAsync(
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
