using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Placement;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Code;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Search;
using OrleansMl.Core.Security;
using OrleansMl.Core.Security.Tasks;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Work;
using OrleansMl.Grains.Operations;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Projects;
using OrleansMl.Services.Search;
using OrleansMl.Services.Work;
using OrleansMl.Services.Work.Custom;

namespace OrleansMl.Grains.Work;

/// <summary>Manages a task of any registered <see cref="WorkKind"/>.</summary>
[GrainType("work")]
[Immovable]
internal sealed partial class WorkGrain(
    [PersistentState("work", GrainStorageNames.Default)] IPersistentState<WorkState> state,
    WorkKinds kinds,
    Derivations derivations,
    WorkResultCache earlier,
    ProjectStorage quota,
    PrivateDatasets privateDatasets,
    IServiceProvider provider,
    WorkItemServices services
)
    : WorkItemGrain<WorkState, WorkSnapshot>(
        state,
        services,
        new("Task", "work", CatalogKinds.Work)
    ),
        IWorkGrain
{
    private const int MaxSlots = 256;
    private const int MaxSubmitterLength = 200;
    private const int MaxJsonLength = 2 << 20;
    private const int MaxCatalogErrorLength = 500;
    private static readonly TimeSpan MaxRetention = TimeSpan.FromDays(3_650);

    private (WorkSpec? Spec, string? Result, TaskDescription Description)? _described;

    protected override bool WritesRowInBackground => true;

    protected override bool HasInputs => State.Spec!.Inputs.Count > 0;

    protected override int QueueLimit => Kind(State.Spec!).QueueLimit;

    protected override WorkLimits Limits => new(Kind(State.Spec!).MaxAttempts);

    protected override TimeSpan? KeepFor(WorkState state) =>
        state.Spec!.KeepFor ?? Kind(state.Spec).KeepFor;

    protected override bool HoldsOnlyCopy =>
        State.Files.Any(file => file.Name.StartsWith(CodeFiles.Outputs, StringComparison.Ordinal));

    protected override PooledWork Needs
    {
        get
        {
            var spec = State.Spec!;
            var needs = State.CodeNeeds ?? spec.Needs;
            var accelerator = Kind(spec).WaitsForComputeSlots ? null : needs.Accelerator;
            return new PooledWork
            {
                Work = Key,
                Accelerator = State.Accelerator ?? accelerator ?? spec.Kind,
                Or =
                    State.Accelerator is not null
                        ? Accelerators.FallbackOf(State.Accelerator, spec.Kind)
                    : accelerator is null ? null
                    : spec.Kind,
                RequiredLabels = needs.Labels,
                Slots = needs.Slots,
                SpansSilos = State.CodeNeeds is { Slots: > 1 },
                OnSilo = needs.Silo,
                NearSilo = needs.NearSilo,
                Priority = spec.Priority,
                Owner = spec.SubmittedBy,
            };
        }
    }

    // Inputs have a separate owner, because an output may be the same artifact as an input and must outlive its release.
    private string Inputs => $"{Owner}/inputs";

    // Snapshots are frequent, so the document and the result are parsed only when they change.
    private TaskDescription Description
    {
        get
        {
            if (
                _described is not var (spec, result, _)
                || !ReferenceEquals(spec, State.Spec)
                || !ReferenceEquals(result, State.Result)
            )
                _described = (State.Spec, State.Result, TaskDescription.Of(State, kinds));
            return _described.Value.Description;
        }
    }

    public async Task<WorkSnapshot> SubmitAsync(WorkSpec spec, CancellationToken cancellationToken)
    {
        spec = spec with { SubmittedBy = ChangeNotes.CallerOr(spec.SubmittedBy) };
        if (
            spec.Kind == SearchWork.Kind
            && Services.Upgrade is { } upgrade
            && await upgrade.IsOpenAsync(cancellationToken)
        )
            spec = spec with { Document = PreviousReleaseKeys.Adapt(spec.Document) };

        if (State.Spec is not { } existing)
            await CreateAsync(spec, cancellationToken);
        else if (ToComparableJson(existing) != ToComparableJson(spec))
            throw new ConflictException(
                $"Task '{Id}' already exists with a different spec; choose another id for a new task."
            );

        await PublishAndEnqueueAsync(cancellationToken);
        await RowWritten;
        return Snapshot();
    }

    protected override async Task<WorkSnapshot> DescribeAsync(CancellationToken cancellationToken)
    {
        var snapshot = Snapshot();
        await RowWritten;
        if (
            ImportTasks.DatasetOf(snapshot) is { } dataset
            && await privateDatasets.ContainsAsync(dataset, cancellationToken)
        )
            snapshot = ImportTasks.Conceal(snapshot);
        if (snapshot.Phase is not WorkPhase.Queued)
            return snapshot;
        return snapshot with
        {
            QueuePosition = await Pool.GetPositionAsync(Key, cancellationToken),
            WaitingReason = await GetWaitingReasonAsync(cancellationToken),
        };
    }

    protected override WorkSnapshot Snapshot()
    {
        var current = State;
        var stateMachine = State.Course;
        return new WorkSnapshot
        {
            Id = Id,
            Spec = current.Spec!,
            Phase = stateMachine.Phase,
            Revision = Revision,
            Attempt = stateMachine.Attempt,
            Attempts = stateMachine.Attempts,
            Progress = Progress ?? current.Progress,
            Subject = Description.Subject,
            Result = current.Result,
            Rejection = Description.Rejection,
            Files = current.Files,
            Error = stateMachine.Error,
            ErrorCode = stateMachine.ErrorCode,
            ErrorCause = stateMachine.ErrorCause,
            CancelRequested = stateMachine.CancelRequested,
            SubmittedAt = stateMachine.SubmittedAt,
            StartedAt = stateMachine.StartedAt,
            EndedAt = stateMachine.EndedAt,
            ExpiresAt = current.ExpiresAt,
            ReusedFromId = current.FoundIn,
            Checkpoint = current.Result is null ? current.Checkpoint : null,
        };
    }

    protected override CatalogEntry Row()
    {
        var stateMachine = State.Course;
        return CatalogPublisher.Row(
            CatalogKinds.Work,
            Id,
            stateMachine.Phase.ToString(),
            stateMachine.SubmittedAt,
            new WorkSummary
            {
                Id = Id,
                Kind = State.Spec?.Kind ?? "",
                Subject = Description.Subject,
                IsRejected = Description.Rejection is not null,
                Phase = stateMachine.Phase,
                Attempt = stateMachine.Attempt,
                // An import's progress is its row count, and the dataset may be private or become so.
                Progress = State.Spec?.Kind == ImportWork.Kind ? null : Progress ?? State.Progress,
                SubmittedBy = State.Spec?.SubmittedBy ?? "",
                Error = stateMachine.Error is { Length: > MaxCatalogErrorLength } error
                    ? error[..MaxCatalogErrorLength]
                    : stateMachine.Error,
                SubmittedAt = stateMachine.SubmittedAt,
                StartedAt = stateMachine.StartedAt,
                EndedAt = stateMachine.EndedAt,
            }
        );
    }

    protected override WorkStart Start(IReadOnlyList<string> slots) =>
        new()
        {
            Id = Id,
            Kind = State.Spec!.Kind,
            Attempt = State.Course.Attempt,
            Document = State.Spec.Document,
            Checkpoint = State.Checkpoint,
            Slots = slots,
            Inputs = State.Spec.Inputs,
            SubmittedAt = State.Course.SubmittedAt,
            MadeOf = State.Derivation?.Inputs ?? [],
            Owner = State.CodeOwner,
            Initiators = State.Initiators ?? [State.Spec.SubmittedBy],
            Token = State.TokenSecret is { } secret
                ? TaskToken.Create(Id, State.Course.Attempt, secret).ToText()
                : null,
            Files = State.Files,
            FailedAttempts = State.Course.FailedAttempts,
        };

    protected override WorkState Resumed() =>
        State with
        {
            Initiators = Initiators.AddTo(State.Initiators ?? [State.Spec!.SubmittedBy]),
        };

    protected override async Task HoldAsync(CancellationToken cancellationToken)
    {
        var inputs = State.Spec!.Inputs;
        foreach (var input in inputs)
        {
            if (
                await provider
                    .GetRequiredService<IArtifactStore>()
                    .FindAsync(input, cancellationToken)
                is null
            )
                throw new ConflictException(
                    $"Task '{Id}' can't be resumed: its input files were deleted after it ended. Submit it again."
                );
        }

        await References.AddAsync(Inputs, inputs, cancellationToken);
    }

    protected override Task ReleaseInputsAsync() =>
        References.ReleaseAsync(Inputs, CancellationToken.None);

    protected override Task<WorkState?> TakeAsync(WorkReport report)
    {
        RequireSize(report.Checkpoint, "checkpoint");

        var next = State;
        if (report.Checkpoint is not null)
            next = next with { Checkpoint = report.Checkpoint };
        if (report.File is { } file)
            next = next with
            {
                Files = [.. next.Files.Where(other => other.Name != file.Name), file],
            };
        if (
            report.Changes is { } changes
            && changes.Files.Count + changes.ReplacedPrefixes.Count > 0
        )
            next = next with { Files = changes.ApplyTo(next.Files) };
        return Task.FromResult<WorkState?>(next);
    }

    protected override Task<WorkState> ApplyResultAsync(string result)
    {
        RequireSize(result, "result");
        return Task.FromResult(State with { Result = result, Checkpoint = null });
    }

    // A task that reuses an earlier result ends before it has a state, and so records no lineage of its own.
    protected override Task PrepareEndAsync(WorkStateMachine stateMachine) =>
        stateMachine.Phase is WorkPhase.Succeeded && State.Derivation is { } derivation
            ? derivations.RecordAsync(derivation with { At = Now }, CancellationToken.None)
            : Task.CompletedTask;

    protected override async Task ForgetAsync()
    {
        await ReleaseLineageAndCodeAsync(State);
        await base.ForgetAsync();
    }

    protected override async Task PurgeRecordsAsync(
        WorkState trashed,
        CancellationToken cancellationToken
    )
    {
        await ReleaseLineageAndCodeAsync(trashed);
        await Services.Catalog.RemoveAsync(CatalogKinds.Found, Id, cancellationToken);
    }

    private async Task ReleaseLineageAndCodeAsync(WorkState task)
    {
        if (task.Derivation is { } derivation)
            await derivations.RemoveAsync(derivation, CancellationToken.None);
        if (task.CodeOwner is not null)
            await References.ReleaseAsync(CodeHolder, CancellationToken.None);
    }

    private bool HoldsOwnResults(WorkState? task) =>
        task is { Spec.Kind: var name }
        && (
            task.CodeNeeds is not null
            || name == SearchWork.Kind
            || kinds.All.Any(kind => kind is CustomWorkKind && kind.Name == name)
        );

    /// <summary>Validates and persists a new task. If an identical task has already succeeded, reuses its result.</summary>
    private async Task CreateAsync(WorkSpec spec, CancellationToken cancellationToken)
    {
        var kind = WorkKind.Find(kinds.All, spec.Kind, ChangeNotes.IsClients);
        Check(spec, kind);
        if (
            HoldsOwnResults(State.Trashed)
            && !spec.SubmittedBy.StartsWith("flow/", StringComparison.Ordinal)
        )
            RequireUnusedId();
        if (kind is CustomWorkKind custom)
            await provider
                .GetRequiredService<CustomTaskAdmission>()
                .CheckAsync(custom, spec, cancellationToken);

        var codeOwner = FindCodeOwner(kind);
        var codeNeeds = kind.ReadCode(spec.Document)?.GetNeeds(spec.Needs);
        var derivation = await earlier.DeriveAsync(kind, Id, spec, cancellationToken);
        var accelerator = await kind.ChooseAcceleratorAsync(
            provider,
            spec.Document,
            derivation?.Inputs ?? [],
            cancellationToken
        );

        // Code may have side effects, so it runs whenever it is submitted. Flows look for an earlier result before they submit.
        var cached =
            spec.Again || codeNeeds is not null
                ? null
                : await earlier.FindAsync(kind, derivation, cancellationToken);
        if (cached is null)
            await quota.RequireFreeSpaceAsync(
                Id,
                kind.GetUses(spec.Document, []),
                cancellationToken
            );

        // Flows, imports and promotions derive the IDs of their tasks, and repeat the work of one in the trash.
        await PurgeAsync(version: null, cancellationToken);
        await References.AddAsync(Inputs, spec.Inputs, cancellationToken);
        if (codeOwner is not null && CodeArchive.FindIds(spec.Document) is { Count: > 0 } code)
            await References.AddAsync(CodeHolder, code, cancellationToken);
        if (cached is { Files.Count: > 0 })
            await References.AddAsync(
                Owner,
                [.. cached.Files.Select(file => file.Artifact)],
                cancellationToken
            );

        var stateMachine = new WorkStateMachine { SubmittedAt = Now };
        if (cached is not null)
            stateMachine = stateMachine with { Phase = WorkPhase.Succeeded, EndedAt = Now };
        await CommitAsync(
            new WorkState
            {
                Spec = spec,
                Initiators = Initiators.Current is { Count: > 0 } initiators ? initiators : null,
                CodeOwner = codeOwner,
                CodeNeeds = codeNeeds,
                Accelerator = accelerator,
                TokenSecret = codeNeeds is null ? null : TaskToken.NewSecret(),
                Derivation = derivation,
                FoundIn = cached?.Id,
                Result = cached?.Result,
                Files = cached?.Files ?? [],
            },
            stateMachine
        );
    }

    private void Check(WorkSpec spec, WorkKind kind)
    {
        if (!ResourceName.IsValid(Id))
            throw new InvalidInputException(
                $"'{Id}' is not a valid task id: expected 1 to {ResourceName.MaxLength} characters. Use only lower-case letters, digits, '.', '_' and '-', and begin with a letter or digit."
            );
        kind.Check(spec.Document);
        Require(
            Id.Length <= kind.Options.MaxIdLength,
            $"id: expected at most {kind.Options.MaxIdLength} characters, including a project's prefix",
            Id.Length
        );

        Require(
            spec.Priority is >= -WorkSpec.MaxPriority and <= WorkSpec.MaxPriority,
            "priority: expected -100 to 100",
            spec.Priority
        );
        Require(
            spec.Needs.Slots is >= 1 and <= MaxSlots,
            "slots: expected 1 to 256",
            spec.Needs.Slots
        );
        Require(
            spec.Needs.Accelerator is null or "auto" or "cpu" or "cuda",
            "accelerator: expected auto, cpu or cuda",
            spec.Needs.Accelerator
        );
        Require(
            spec.SubmittedBy.Length <= MaxSubmitterLength,
            "submitter: expected at most 200 characters",
            spec.SubmittedBy.Length
        );
        Require(
            spec.KeepFor is null
                || (spec.KeepFor >= TimeSpan.FromMinutes(1) && spec.KeepFor <= MaxRetention),
            "keep: expected 1 minute to 3,650 days",
            spec.KeepFor
        );

        static void Require(bool condition, string expected, object? got)
        {
            if (!condition)
                throw new InvalidInputException($"{expected}, got {got}.");
        }
    }

    private void RequireSize(string? json, string what)
    {
        if (json is { Length: > MaxJsonLength })
            throw new InvalidInputException(
                $"task '{Id}': expected a {what} of at most {MaxJsonLength} characters, got {json.Length}. Store large content in a file instead."
            );
    }

    private WorkKindRules Kind(WorkSpec spec) =>
        kinds.Find(spec.Kind)?.Options ?? new WorkKindRules();

    // Specs are compared as JSON because records compare their dictionaries by reference. NearSilo is ignored because a retried
    // submission may arrive through another silo, and a trial's accelerator because an upgrade changes it while its search runs.
    private static string ToComparableJson(WorkSpec spec) =>
        JsonSerializer.Serialize(
            spec with
            {
                SubmittedBy = "",
                Again = false,
                Needs = spec.Needs with
                {
                    NearSilo = null,
                    Accelerator = spec.Kind == TrialDocument.Kind ? null : spec.Needs.Accelerator,
                },
            },
            ContractsJson.Options
        );
}
