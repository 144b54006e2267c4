using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Labeling;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Grains.Operations;
using OrleansMl.Labeling.Manual;
using OrleansMl.Labeling.Votes;
using OrleansMl.Services.Deletion;
using OrleansMl.Services.Projects;

namespace OrleansMl.Labeling.Documents;

/// <summary>Stores the versions of a labeling and of its functions.</summary>
[GrainType("labeling")]
internal sealed class LabelingGrain(
    [PersistentState("labeling", GrainStorageNames.Default)]
        IPersistentState<LabelingState> storage,
    LabelingCompiler compiler,
    VoteCache votes,
    IManualLabels manualLabels,
    ModelScopeGuard scope,
    ICatalog catalog,
    TimeProvider time,
    IGrainContext context,
    ILogger<LabelingGrain> logger
) : Grain, ILabelingGrain, ITrashableGrain, IMovableGrain
{
    private readonly DurableState<LabelingState> _state = new(storage, context, logger);
    private readonly CatalogPublisher _catalog = new(context, catalog, logger);

    private string Name => this.GetPrimaryKeyString();

    private LabelingSnapshot? Latest => _state.Current.Versions is [.., var latest] ? latest : null;

    void IMovableGrain.MoveTo(SiloAddress silo) => _state.MoveTo(silo);

    public override async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        // A silo may have failed after writing the state but before updating the catalog.
        if (_state.Current.LastVersion > 0)
            await _catalog.PublishAsync(Row);
    }

    public async Task<LabelingSnapshot> SaveAsync(
        string document,
        string by,
        CancellationToken cancellationToken
    )
    {
        if (!ResourceName.IsValid(Name))
            throw new InvalidInputException(
                $"'{Name}' is not a valid labeling name: expected 1 to {ResourceName.MaxLength} lower-case letters, digits, '.', '_' and '-', beginning with a letter or digit."
            );

        await scope.RequireAsync(
            ChangeNotes.Grant,
            LabelingDocument.Parse(document).GetUses(Name),
            cancellationToken
        );
        if (_state.Current.Trashed is not null)
            throw TrashErrors.NameIsTaken(DeletionKinds.Labeling, Name);

        await CompleteDeletionAsync(cancellationToken);

        var labeling = await compiler.CompileAsync(Name, document, Latest, cancellationToken);
        await _state.CommitAsync(
            _state.Current.Add(
                labeling with
                {
                    SavedAt = time.GetUtcNow(),
                    SavedBy = ChangeNotes.CallerOr(by),
                }
            )
        );
        await _catalog.PublishAsync(Row);
        return (await GetAsync(version: null, cancellationToken))!;
    }

    public Task<LabelingSnapshot?> GetAsync(int? version, CancellationToken cancellationToken)
    {
        var versions = _state.Current.Versions;
        var found = versions.LastOrDefault(each => version is null || each.Version == version);
        return Task.FromResult(
            found is null
                ? null
                : found with
                {
                    Versions = [.. versions.Select(each => each.Version)],
                }
        );
    }

    public Task DeleteAsync(CancellationToken cancellationToken) =>
        ServiceProvider.MoveToTrashAsync(new(DeletionKinds.Labeling, Name));

    public async Task TrashAsync(
        int? version,
        bool force,
        string by,
        CancellationToken cancellationToken
    )
    {
        if (Latest is not null)
            await _state.CommitAsync(
                _state.Current with
                {
                    Versions = [],
                    Trashed = _state.Current.Versions,
                }
            );

        await _catalog.PublishAsync(Row);
    }

    public async Task RestoreAsync(int? version, string by, CancellationToken cancellationToken)
    {
        if (_state.Current.Trashed is { } trashed)
            await _state.CommitAsync(_state.Current with { Versions = trashed, Trashed = null });

        await _catalog.PublishAsync(Row);
    }

    public async Task PurgeAsync(int? version, CancellationToken cancellationToken)
    {
        if (_state.Current.Trashed is not null)
            await _state.CommitAsync(_state.Current with { Trashed = null, IsDeleting = true });

        await CompleteDeletionAsync(cancellationToken);
    }

    // Also runs before a save, so that a new labeling never inherits the labels of a deleted one.
    private async Task CompleteDeletionAsync(CancellationToken cancellationToken)
    {
        if (!_state.Current.IsDeleting)
            return;

        await manualLabels.DeleteAsync(Name, cancellationToken);
        await votes.ClearAsync(Name, cancellationToken);
        await _state.CommitAsync(_state.Current with { IsDeleting = false });
    }

    private CatalogChange Row()
    {
        if (Latest is not { } latest)
            return new CatalogChange(CatalogKinds.Labeling, Name, null);

        var summary = new LabelingSummary
        {
            Name = Name,
            Version = latest.Version,
            Description = latest.Description,
            Dataset = latest.Dataset,
            Classes = latest.Classes,
            Functions = [.. latest.Functions.Select(function => function.Name)],
            SavedAt = latest.SavedAt,
        };
        return CatalogChange.Upsert(
            CatalogPublisher.Row(CatalogKinds.Labeling, Name, "", latest.SavedAt, summary)
        );
    }
}
