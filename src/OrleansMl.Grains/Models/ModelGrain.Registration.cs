using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Models;
using OrleansMl.Core.Security;
using OrleansMl.Grains.Operations;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Reports.Automatic;

namespace OrleansMl.Grains.Models;

internal sealed partial class ModelGrain
{
    public Task<int> GetNextVersionAsync(CancellationToken cancellationToken)
    {
        var next = _state.Current.Pending?.Version.Id.Version + 1 ?? Snapshot().NextVersion();
        if (next == 1)
            DeactivateIfEmpty();
        return Task.FromResult(next);
    }

    public async Task<ModelVersionSnapshot> RegisterVersionAsync(
        ModelRegistration registration,
        CancellationToken cancellationToken
    )
    {
        var rules = ModelChecks.Check(Name, registration, _options.MaxVersionBytes);
        await CompletePendingAsync(cancellationToken);
        if (_state.Current.FindCommand(registration.CommandId) is { } command)
            return await ReplayRegistrationAsync(command, registration, cancellationToken);

        await RequireFreeNameAsync(cancellationToken);
        var state = _state.Current;
        var planner = new RegistrationPlanner(Name, state, projects, ReadVersionAsync, time);
        var pending = await planner.PlanAsync(registration, rules, cancellationToken);
        var version = pending.Version;
        if (version.Promotion is { Promoted: true } promotion)
            Aliases.CheckLimit(state, promotion.Alias);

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
        await _state.CommitAsync(state with { Pending = pending });
        await CompletePendingAsync(cancellationToken);
        return version;

        Task ReferenceAsync() =>
            references.AddAsync($"model/{version.Id}", version.GetFiles(), cancellationToken);
    }

    public async Task<int> RegisterStoredVersionAsync(
        string commandId,
        string format,
        CancellationToken cancellationToken
    )
    {
        ModelChecks.CheckName(Name);
        CommandIds.Check(commandId);
        await CompletePendingAsync(cancellationToken);
        if (_state.Current.FindCommand(commandId) is { Registered: { } registered })
            return registered;

        await RequireFreeNameAsync(cancellationToken);
        var state = _state.Current;
        if (state.IsPipeline)
            throw new ConflictException(
                $"'{Name}' is a pipeline; choose another name for the model."
            );

        var version = Snapshot().NextVersion();
        var now = time.GetUtcNow();
        var next = state with
        {
            Stored = new Dictionary<int, string>(state.Stored ?? new Dictionary<int, string>())
            {
                [version] = format,
            },
            CreatedAt = state.Exists() ? state.CreatedAt : now,
            UpdatedAt = now,
        };
        await CommitRegistrationAsync(next, commandId, version);
        await PublishAsync();
        return version;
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
            RowClasses = ClassSuccession.Register(Snapshot(), version),
        };

        if (pending.Held is { } held)
            next = Aliases.Move(
                next,
                PromotionPolicy.ChampionAlias,
                held,
                version is not { Lineage.QuantizedFrom: null, RowClass: null }
                        ? $"the {(version.RowClass is null ? "quantized" : "retrained")} version {version.Id.Version} is served only once it is promoted"
                    : pending.IsOutdated
                        ? $"version {version.Id.Version} continues an earlier version"
                    : pending.Shared is null ? $"version {version.Id.Version} was not promoted"
                    : $"version {version.Id.Version} is incompatible with existing callers",
                version.RegisteredBy
            );

        AuditEntry? auditEntry = null;
        if (pending.Proposal is { } proposal)
        {
            auditEntry = await audit.RecordRequestedAsync(
                "promotion",
                "model.propose",
                $"model/{Name}",
                $"version {version.Id.Version} (registered by {version.RegisteredBy}): {proposal}",
                $"promotion/{version.Id}",
                cancellationToken
            );
            next = Review.Propose(
                next,
                version.Id.Version,
                proposal,
                version.RegisteredBy,
                pending.Initiators
            );
        }
        else if (version.Promotion is { Promoted: true } promotion)
        {
            auditEntry = await audit.RecordRequestedAsync(
                "promotion",
                "model.alias.move",
                $"model/{Name}",
                $"{ModelAliases.DescribeMove(promotion.Alias, ModelAliases.Find(state.Aliases, promotion.Alias), version.Id.Version)}: {promotion.Reason}",
                $"promotion/{version.Id}",
                cancellationToken
            );
            next = Aliases.Move(
                next,
                promotion.Alias,
                version.Id.Version,
                promotion.Reason,
                version.RegisteredBy
            );

            // An application's own versions get the alias later, which moves their class too.
            if (
                version is { RowClass: not null, Lineage.Bundle: not null }
                && promotion.Previous is { } previous
            )
                next = next with
                {
                    RowClasses = ClassSuccession.Move(
                        next.ToSnapshot(Name),
                        await ReadVersionAsync(previous, cancellationToken),
                        version
                    ),
                };
        }

        await CommitRegistrationAsync(next, pending.CommandId, version.Id.Version);
        newVersions.Add(version.Id);
        if (auditEntry is not null)
            await RecordDoneAsync(auditEntry);

        GrainTelemetry.VersionsRegistered.Add(1);
        LogRegistered(version.Id, version.Lineage.Run?.Value ?? "no run");
        await PublishAsync();
    }

    private Task CommitRegistrationAsync(ModelState next, string commandId, int version)
    {
        var command = new ModelCommand { CommandId = commandId, Registered = version };
        return _state.CommitAsync(next.WithCommand(command, _options.RecentCommands));
    }

    private async Task RecordDoneAsync(AuditEntry auditEntry)
    {
        try
        {
            await audit.RecordCompletedAsync(auditEntry, CancellationToken.None);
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
        foreach (var dataset in version.Lineage.GetDatasets())
        {
            try
            {
                await GrainFactory
                    .GetGrain<IDatasetGrain>(dataset.Name)
                    .HoldAsync(
                        new DatasetHold
                        {
                            Holder = $"model/{version.Id}",
                            Version = dataset.Version,
                        },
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
            : throw ModelCommands.IdReused(Name, command);
    }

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
