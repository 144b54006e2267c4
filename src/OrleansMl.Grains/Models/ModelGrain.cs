using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Grains.Operations;
using OrleansMl.Services.Projects;
using OrleansMl.Services.Reports.Automatic;
using OrleansMl.Services.Security;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Grains.Models;

/// <summary>Manages a model's version numbers and aliases.</summary>
/// <remarks>
/// A registration is persisted twice: first as pending, with its number and full record, then as done. In between, the version
/// record, dataset hold and catalog row are created. If a silo fails midway, the next call completes these steps, so no version
/// number is reused or skipped.
/// </remarks>
[GrainType("model")]
internal sealed partial class ModelGrain(
    [PersistentState("model", GrainStorageNames.Default)] IPersistentState<ModelState> storage,
    ICatalog catalog,
    IArtifactReferences references,
    ProjectStorage quota,
    RoutePush push,
    RuleAudit audit,
    IProjects projects,
    NewVersions newVersions,
    IOptions<ModelOptions> options,
    TimeProvider time,
    IGrainContext context,
    ILogger<ModelGrain> logger
) : Grain, IModelGrain, Services.Models.IEarlierClasses, IMovableGrain
{
    private readonly DurableState<ModelState> _state = new(storage, context, logger);
    private readonly CatalogPublisher _catalog = new(context, catalog, logger);
    private readonly ModelOptions _options = options.Value;

    private string Name => this.GetPrimaryKeyString();

    private ModelAliases Aliases => new(Name, _options, time);

    private ModelReview Review => new(Name, time);

    private VersionDeletion Deletion => new(Name, Aliases, time);

    public override async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        if (_state.Current is { Deleted: not null } || _state.Current.Exists())
            await _catalog.PublishAsync(() => _state.Current.ToCatalogChange(Name));
    }

    public Task<ModelSnapshot?> GetAsync(CancellationToken cancellationToken)
    {
        if (_state.Current.Exists())
            return Task.FromResult<ModelSnapshot?>(Snapshot());

        // Callers can query arbitrary names, so do not keep activations of nonexistent models in memory.
        DeactivateIfEmpty();
        return Task.FromResult<ModelSnapshot?>(null);
    }

    public Task<ModelVersionSnapshot?> GetVersionAsync(
        int version,
        CancellationToken cancellationToken
    )
    {
        var model = Snapshot();
        if (model.IsServable(version))
            return VersionGrain(version).GetAsync(cancellationToken);

        return model.HasVersion(version)
            ? throw new NotFoundException(model.ExplainNotServable(version))
            : Task.FromResult<ModelVersionSnapshot?>(null);
    }

    public Task<int?> ResolveAsync(string reference, CancellationToken cancellationToken) =>
        Task.FromResult(ModelViews.Resolve(Snapshot(), reference));

    void IMovableGrain.MoveTo(SiloAddress silo) => _state.MoveTo(silo);

    private void DeactivateIfEmpty() => this.DeactivateWhenUnused(() => !_state.Current.Exists());

    private ModelSnapshot Snapshot() => _state.Current.ToSnapshot(Name);

    /// <summary>Propagates a committed change to the catalog and to the routes of all silos.</summary>
    private async Task PublishAsync()
    {
        await _catalog.PublishAsync(() => _state.Current.ToCatalogChange(Name));
        await push.SendAsync(Name);
    }

    private IModelVersionGrain VersionGrain(int version) =>
        GrainFactory.GetGrain<IModelVersionGrain>(new ModelVersionId(Name, version).ToString());

    private async Task<ModelVersionSnapshot> ReadVersionAsync(
        int number,
        CancellationToken cancellationToken
    ) =>
        await VersionGrain(number).GetAsync(cancellationToken)
        ?? throw new UnavailableException(
            $"The record of model version {Name}@{number} can't be read; try again."
        );
}
