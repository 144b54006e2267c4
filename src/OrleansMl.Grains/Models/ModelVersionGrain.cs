using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Operations;
using OrleansMl.Grains.Operations;
using OrleansMl.Grains.Training;
using OrleansMl.Services.Deletion;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Models;

namespace OrleansMl.Grains.Models;

/// <summary>Stores one version's record separately, so that the model's state stays small.</summary>
[GrainType("model-version")]
internal sealed class ModelVersionGrain(
    [PersistentState("model-version", GrainStorageNames.Default)]
        IPersistentState<ModelVersionState> storage,
    ICatalog catalog,
    Derivations derivations,
    IArtifactReferences references,
    IGrainContext context,
    ILogger<ModelVersionGrain> logger
) : Grain, IModelVersionGrain, IHeldVersion, ITrashableGrain, IMovableGrain
{
    private const int MaxSourceLength = 500;
    private readonly DurableState<ModelVersionState> _state = new(storage, context, logger);
    private readonly CatalogPublisher _catalog = new(context, catalog, logger);

    void IMovableGrain.MoveTo(SiloAddress silo) => _state.MoveTo(silo);

    public override async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        if (_state.Current is { Version: { } version, IsTrashed: false })
            await _catalog.PublishAsync(() => BuildCatalogChange(version));
    }

    public async Task CreateAsync(ModelVersionSnapshot version, CancellationToken cancellationToken)
    {
        if (version.Id.ToString() != this.GetPrimaryKeyString())
            throw new InvalidInputException(
                $"Model version {this.GetPrimaryKeyString()} cannot be created: the supplied record describes a different version, {version.Id}."
            );

        if (_state.Current.Version is { } existing)
        {
            if (existing.Onnx != version.Onnx || existing.CreatedAt != version.CreatedAt)
                throw new ConflictException(
                    $"model version {version.Id} already exists with ONNX file {existing.Onnx}; versions are immutable."
                );
            return;
        }

        // Record lineage first: the caller retries until the version is stored, so lineage is never missed.
        await derivations.RecordAsync(LineageNodeIds.Describe(version), cancellationToken);
        await _state.CommitAsync(new ModelVersionState { Version = version });
        await _catalog.PublishAsync(() => BuildCatalogChange(version));
    }

    public async Task RecordAsync(PromotionDecision decision, CancellationToken cancellationToken)
    {
        if (_state.Current is not { Version: { Promotion.Promoted: false } held, IsTrashed: false })
            return;

        var decided = held with { Promotion = decision };
        await _state.CommitAsync(_state.Current with { Version = decided });
        await _catalog.PublishAsync(() => BuildCatalogChange(decided));
    }

    public async Task DropJudgedAsync(CancellationToken cancellationToken)
    {
        if (_state.Current.Version is not { Judged: { Predictions: { } file } judged } version)
            return;

        // The reference goes first: after a crash, only the record shows that something is left to do.
        await references.RemoveAsync($"model/{version.Id}", [file], cancellationToken);
        var dropped = version with { Judged = judged with { Predictions = null } };
        await _state.CommitAsync(_state.Current with { Version = dropped });
    }

    public async Task DeleteAsync(CancellationToken cancellationToken)
    {
        if (_state.Exists)
            await _state.ClearAsync();
        await _catalog.PublishAsync(() =>
            CatalogChange.Remove(CatalogKinds.ModelVersion, this.GetPrimaryKeyString())
        );
    }

    public Task<ModelVersionSnapshot?> GetAsync(CancellationToken cancellationToken) =>
        Task.FromResult(_state.Current.Version);

    public async Task TrashAsync(
        int? version,
        bool force,
        string by,
        CancellationToken cancellationToken
    )
    {
        if (_state.Current.Version is null)
            return;

        await _state.CommitAsync(_state.Current with { IsTrashed = true });
        await _catalog.PublishAsync(() =>
            CatalogChange.Remove(CatalogKinds.ModelVersion, this.GetPrimaryKeyString())
        );
    }

    public async Task RestoreAsync(int? version, string by, CancellationToken cancellationToken)
    {
        if (_state.Current.Version is not { } record)
            return;

        await _state.CommitAsync(_state.Current with { IsTrashed = false });
        await _catalog.PublishAsync(() => BuildCatalogChange(record));
    }

    public Task PurgeAsync(int? version, CancellationToken cancellationToken) =>
        _state.Current.IsTrashed ? DeleteAsync(cancellationToken) : Task.CompletedTask;

    private static CatalogChange BuildCatalogChange(ModelVersionSnapshot version)
    {
        var (split, metrics) = SummaryMetrics.Of(version.Evaluations);
        return CatalogChange.Upsert(
            CatalogPublisher.Row(
                CatalogKinds.ModelVersion,
                version.Id.ToString(),
                "",
                version.CreatedAt,
                new ModelVersionSummary
                {
                    Id = version.Id,
                    Task = version.Signature.Task,
                    Dataset = version.Lineage.Dataset,
                    Run = version.Lineage.Run,
                    Source = version.Lineage.Source is { Length: > MaxSourceLength } source
                        ? source[..MaxSourceLength]
                        : version.Lineage.Source,
                    Split = split,
                    Metrics = metrics,
                    Promoted = version.Promotion?.Promoted,
                    CreatedAt = version.CreatedAt,
                    RegisteredBy = version.RegisteredBy,
                }
            )
        );
    }
}
