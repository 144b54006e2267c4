using System.Globalization;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Models;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Grains.Operations;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Projects;
using OrleansMl.Services.Reports.Automatic;
using OrleansMl.Services.Security;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Grains.Models;

/// <summary>Manages a model's version numbers and aliases.</summary>
/// <remarks>
/// A registration is persisted twice: first as pending, with its number and full record, then as done. In between, the version
/// record, dataset hold and catalogue row are created. If a silo fails midway, the next call completes these steps, so no version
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
    IClusterUpgrade upgrade,
    IOptions<ModelOptions> options,
    TimeProvider time,
    IGrainContext context,
    ILogger<ModelGrain> logger
) : Grain, IModelGrain
{
    private const string Latest = "latest";
    private readonly DurableState<ModelState> _state = new(storage, context, logger);
    private readonly CatalogPublisher _catalog = new(context, catalog, logger);
    private readonly ModelOptions _options = options.Value;

    private string Name => this.GetPrimaryKeyString();

    public override async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        if (_state.Current is { Deleted: not null } || _state.Current.Exists())
            await _catalog.PublishAsync(BuildCatalogChange);
    }

    public async Task<ModelVersionSnapshot> RegisterVersionAsync(
        ModelRegistration registration,
        CancellationToken cancellationToken
    )
    {
        var rules = ModelChecks.Check(Name, registration, _options.MaxVersionBytes);
        await CompletePendingAsync(cancellationToken);
        if (FindCommand(registration.CommandId) is { } command)
            return await ReplayRegistrationAsync(command, registration, cancellationToken);

        var state = _state.Current;
        ModelChecks.CheckNext(Name, state, registration);

        var now = time.GetUtcNow();
        var id = new ModelVersionId(Name, Snapshot().NextVersion());
        var (decision, deferred) = await DecidePromotionAsync(
            id,
            registration,
            rules,
            cancellationToken
        );
        var succession = await DecideSuccessionAsync(registration, decision, cancellationToken);
        decision = succession.Promotion;

        string? proposal = null;
        if (
            state.Review.IsRequired
            && decision is { Promoted: true, Alias: PromotionPolicy.ChampionAlias }
        )
        {
            proposal = decision.Reason;
            decision = decision with
            {
                Promoted = false,
                Reason =
                    $"the version is awaiting approval ('oml model approve {id}'). Automatic checks: {decision.Reason}",
            };
        }
        CheckAliasLimit(decision?.Promoted == true ? decision.Alias : null);

        var version = new ModelVersionSnapshot
        {
            Id = id,
            Onnx = registration.Onnx,
            Weights = registration.Weights,
            Signature = registration.Signature,
            Lineage = registration.Lineage,
            Evaluations = registration.Evaluations,
            Promotion = decision,
            CreatedAt = now,
            RegisteredBy = registration.RegisteredBy,
            Pipeline = registration.Pipeline,
            Golden = registration.Golden,
            Notes = [.. registration.Notes, .. succession.Notes],
            Warnings = registration.Warnings,
            Unbatched = registration.Unbatched,
        };

        // Runs and federated jobs were admitted when they were submitted, and must not lose their results now.
        await (
            registration.Lineage is { Run: null, Parent: null } or { QuantizedFrom: not null }
                ? quota.AdmitVersionAsync(
                    Name,
                    version.GetFiles(),
                    ReferenceAsync,
                    cancellationToken
                )
                : ReferenceAsync()
        );
        await _state.CommitAsync(
            state with
            {
                Pending = new PendingVersion
                {
                    CommandId = registration.CommandId,
                    Version = version,
                    Held = succession.Held,
                    Follows = succession.Follows,
                    Proposal = proposal,
                    Initiators = Initiators.Current,
                    Deferred = deferred,
                    Shared = succession.Fits ? null : state.Shared ?? state.LastVersion,
                },
            }
        );
        await CompletePendingAsync(cancellationToken);
        return version;

        Task ReferenceAsync() =>
            references.AddAsync($"model/{id}", version.GetFiles(), cancellationToken);
    }

    public Task<ModelSnapshot?> GetAsync(CancellationToken cancellationToken)
    {
        if (_state.Current.Exists())
            return Task.FromResult<ModelSnapshot?>(Snapshot());

        // Callers can query arbitrary names, so do not keep activations of nonexistent models in memory.
        DeactivateOnIdle();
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

    public Task<int?> ResolveAsync(string reference, CancellationToken cancellationToken)
    {
        var model = Snapshot();
        // A stored version resolves too, so that reading it explains why it cannot be used.
        int? newest =
            model.LatestVersion > 0
                ? model.LatestVersion
                : model.Versions().Max(number => (int?)number);
        return Task.FromResult(
            reference switch
            {
                null or "" => FindAlias(model.Aliases, PromotionPolicy.ChampionAlias) ?? newest,
                Latest => newest,
                _ when int.TryParse(
                        reference,
                        NumberStyles.None,
                        CultureInfo.InvariantCulture,
                        out var number
                    ) => model.HasVersion(number) ? number : null,
                _ => FindAlias(model.Aliases, reference),
            }
        );
    }

    /// <summary>Finishes the pending registration, if any. Every step is idempotent.</summary>
    private async Task CompletePendingAsync(CancellationToken cancellationToken)
    {
        await ReleaseDeletedAsync(cancellationToken);
        if (_state.Current.Pending is not { } pending)
            return;

        var version = pending.Version;
        await VersionGrain(version.Id.Version).CreateAsync(version, cancellationToken);
        await HoldDatasetAsync(version, cancellationToken);
        if (pending.Deferred is { } deferred)
            await GrainFactory
                .GetGrain<IReportQueueGrain>(IReportQueueGrain.Key)
                .AddPromotionAsync(deferred, cancellationToken);

        var state = _state.Current;
        var next = state with
        {
            LastVersion = version.Id.Version,
            CreatedAt = state.Exists() ? state.CreatedAt : version.CreatedAt,
            UpdatedAt = version.CreatedAt,
            Pending = null,
            IsPipeline = version.Pipeline is not null,
            ChampionFollows = pending.Follows,
            Shared = pending.Shared,
        };

        if (pending.Held is { } held)
            next = WithAliasMoved(
                next,
                PromotionPolicy.ChampionAlias,
                held,
                version.Lineage.QuantizedFrom is not null
                    ? $"the quantized version {version.Id.Version} is served only once it is promoted"
                    : $"version {version.Id.Version} is incompatible with existing callers",
                version.RegisteredBy
            );

        AuditEntry? auditEntry = null;
        if (pending.Proposal is { } proposal)
        {
            auditEntry = await audit.AskAsync(
                "promotion",
                "model.propose",
                $"model/{Name}",
                $"version {version.Id.Version} (registered by {version.RegisteredBy}): {proposal}",
                $"promotion/{version.Id}",
                cancellationToken
            );
            next = Propose(
                next,
                version.Id.Version,
                proposal,
                version.RegisteredBy,
                pending.Initiators
            );
        }
        else if (version.Promotion is { Promoted: true } promotion)
        {
            auditEntry = await audit.AskAsync(
                "promotion",
                "model.alias.move",
                $"model/{Name}",
                $"{DescribeAliasMove(promotion.Alias, FindAlias(state.Aliases, promotion.Alias), version.Id.Version)}: {promotion.Reason}",
                $"promotion/{version.Id}",
                cancellationToken
            );
            next = WithAliasMoved(
                next,
                promotion.Alias,
                version.Id.Version,
                promotion.Reason,
                version.RegisteredBy
            );
        }

        await _state.CommitAsync(
            WithCommand(
                next,
                new ModelCommand { CommandId = pending.CommandId, Registered = version.Id.Version }
            )
        );
        newVersions.Add(version.Id);
        if (auditEntry is not null)
            await RecordDoneAsync(auditEntry);

        GrainTelemetry.VersionsRegistered.Add(1);
        LogRegistered(version.Id, version.Lineage.Run?.Value ?? "no run");
        await _catalog.PublishAsync(BuildCatalogChange);
        await push.SendAsync(Name);
    }

    private async Task RecordDoneAsync(AuditEntry auditEntry)
    {
        try
        {
            await audit.DoneAsync(auditEntry, CancellationToken.None);
        }
        catch (UnavailableException error)
        {
            // The change is already committed, so do not fail. The audit entry keeps the status "asked".
            LogUnrecorded(auditEntry.Request, error);
        }
    }

    private async Task HoldDatasetAsync(
        ModelVersionSnapshot version,
        CancellationToken cancellationToken
    )
    {
        if (version.Lineage.Dataset is not { } dataset)
            return;
        try
        {
            await GrainFactory
                .GetGrain<IDatasetGrain>(dataset.Name)
                .HoldAsync(
                    new DatasetHold { Holder = $"model/{version.Id}", Version = dataset.Version },
                    cancellationToken
                );
        }
        catch (NotFoundException)
        {
            // A run holds its dataset until the version takes over, so only an imported model can name a deleted dataset.
            // Its lineage still records the name.
            LogDatasetGone(version.Id, dataset);
        }
    }

    /// <summary>Returns the original response to a retried registration.</summary>
    private async Task<ModelVersionSnapshot> ReplayRegistrationAsync(
        ModelCommand command,
        ModelRegistration registration,
        CancellationToken cancellationToken
    )
    {
        var record = command.Registered is { } number
            ? await VersionGrain(number).GetAsync(cancellationToken)
            : null;
        return record is not null && record.Onnx == registration.Onnx
            ? record
            : throw new ConflictException(
                $"Command id '{command.CommandId}' was already used for a different command on model '{Name}'; choose a new id for a new command."
            );
    }

    private ModelState WithCommand(ModelState state, ModelCommand command) =>
        state with
        {
            Commands =
            [
                .. state.Commands.Skip(
                    Math.Max(0, state.Commands.Count - _options.RecentCommands + 1)
                ),
                command,
            ],
        };

    private ModelCommand? FindCommand(string commandId)
    {
        foreach (var command in _state.Current.Commands)
        {
            if (command.CommandId == commandId)
                return command;
        }
        return null;
    }

    private ModelSnapshot Snapshot()
    {
        var state = _state.Current;
        return new ModelSnapshot
        {
            Name = Name,
            LatestVersion = state.LastVersion,
            Aliases = state.Aliases,
            History = state.History,
            CreatedAt = state.CreatedAt,
            IsPipeline = state.IsPipeline,
            Shared = state.Shared,
            Review = state.Review,
            Proposals = state.Proposals,
            StoredVersions = state.Stored,
            DeletedVersions = state.Deleted,
        };
    }

    private CatalogChange BuildCatalogChange()
    {
        var state = _state.Current;
        if (!state.Exists())
            return CatalogChange.Remove(CatalogKinds.Model, Name);

        int[] pending =
        [
            .. state.Proposals.Where(each => each.IsApproved is null).Select(each => each.Version),
        ];
        return CatalogChange.Upsert(
            CatalogPublisher.Row(
                CatalogKinds.Model,
                Name,
                state.IsPipeline ? CatalogKinds.PipelineStatus : "",
                state.CreatedAt,
                new ModelSummary
                {
                    Name = Name,
                    LatestVersion = state.LastVersion,
                    Aliases = state.Aliases,
                    CreatedAt = state.CreatedAt,
                    UpdatedAt = state.UpdatedAt,
                    IsPipeline = state.IsPipeline,
                    PendingVersions = pending.Length > 0 ? pending : null,
                }
            )
        );
    }

    private IModelVersionGrain VersionGrain(int version) =>
        GrainFactory.GetGrain<IModelVersionGrain>(new ModelVersionId(Name, version).ToString());

    private static int? FindAlias(IReadOnlyDictionary<string, int> aliases, string alias) =>
        aliases.TryGetValue(alias, out var version) ? version : null;

    [LoggerMessage(LogLevel.Error, "The audit log could not record the completion of {Change}.")]
    private partial void LogUnrecorded(string change, Exception error);

    [LoggerMessage(LogLevel.Information, "Registered {Version}, produced by {Run}.")]
    private partial void LogRegistered(ModelVersionId version, string run);

    [LoggerMessage(
        LogLevel.Warning,
        "Dataset {Dataset} in the lineage of {Version} no longer exists, so it is not pinned."
    )]
    private partial void LogDatasetGone(ModelVersionId version, DatasetVersionId dataset);
}
