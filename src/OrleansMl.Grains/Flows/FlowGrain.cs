using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Flows;
using OrleansMl.Contracts.Serving.Schedules;
using OrleansMl.Contracts.Trust;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Code;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Flows;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Schedules;
using OrleansMl.Core.Security;
using OrleansMl.Grains.Schedules;
using OrleansMl.Services.Flows;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Work.Tokens;

namespace OrleansMl.Grains.Flows;

/// <summary>
/// Manages a flow's definition and starts its runs. A run's id is a hash of its trigger, so duplicate reminders, duplicate
/// activations and retried calls all resolve to the same run.
/// </summary>
[GrainType("flow")]
internal sealed partial class FlowGrain(
    [PersistentState("flow", GrainStorageNames.Default)] IPersistentState<FlowState> storage,
    FlowSteps steps,
    FlowTriggerSources causes,
    IProjects projects,
    IFlowNotifier notices,
    FiringServices services
) : FlowGrainBase(storage, services, "flow", CatalogKinds.Flow), IFlowGrain
{
    // Leaves room for the suffixes of run and step ids.
    private const int MaxNameLength = 40;
    private const int MaxParallel = 100;
    private const int PreviewCount = 10;
    private (string Document, FlowPlan Plan)? _plan;

    protected override TimeSpan? PendingCheckPeriod { get; } = TimeSpan.FromSeconds(1);

    protected override OverlapPolicy Overlap => Plan.Document.Overlap;

    protected override Timetable? Timetable => Exists ? Plan.Document.Schedule : null;

    private string CodeHolder => $"code/flow/{Name}";

    private IArtifactReferences References =>
        ServiceProvider.GetRequiredService<IArtifactReferences>();

    private FlowPlan Plan
    {
        get
        {
            if (_plan is not { } cached || cached.Document != State.Document)
                _plan = (State.Document!, ParsePlan(State.Document!));
            return _plan.Value.Plan;
        }
    }

    public async Task<FlowSnapshot> SetAsync(
        string document,
        string by,
        long? expected,
        CancellationToken cancellationToken
    )
    {
        var plan = ParsePlan(document);
        var codeOwner = AuthorizeCode(plan);
        if (Exists && State.Document == document)
        {
            // Setting the same document with another key transfers the flow, for example after the first key was revoked.
            await CommitAsync(WithCaller() with { CodeOwner = codeOwner });
            return Snapshot();
        }

        await RequireSettableAsync(
            MaxNameLength,
            expected,
            plan.Document.Schedule,
            cancellationToken
        );
        steps.Require(plan);
        steps.RequireProject(Name, plan);
        await causes.RequireNoCycleAsync(Name, plan, cancellationToken);

        // Subscribe before recording the triggers' current values, so that only later changes start a run.
        await causes.WatchAsync(Name, plan.Document.Triggers, cancellationToken);
        var previousPlan = Exists ? Plan : null;
        var previousCode = State.CodeOwner is null ? [] : CodeArchive.FindIds(State.Document!);
        var code = codeOwner is null ? [] : CodeArchive.FindIds(document);
        if (code.Count > 0)
            await References.AddAsync(CodeHolder, code, cancellationToken);
        await CommitDefinitionAsync(
            State with
            {
                Document = document,
                OriginalDocument = null,
                CodeOwner = codeOwner,
                Initiators = Initiators.Current,
                Revision = State.Revision + 1,
                SetBy = by.Length > MaxAuthorLength ? by[..MaxAuthorLength] : by,
                Seen = await causes.InitializeLastSeenAsync(plan, State.Seen, cancellationToken),
            },
            plan.Document.Schedule
        );

        if (previousCode.Except(code).ToList() is { Count: > 0 } unused)
            await References.RemoveAsync(CodeHolder, unused, cancellationToken);
        if (previousPlan is not null)
            await causes.ForgetAsync(
                Name,
                previousPlan.Document.Triggers.ExceptBy(
                    plan.Document.Triggers.Select(trigger => trigger.Subject),
                    trigger => trigger.Subject
                ),
                cancellationToken
            );
        return Snapshot();
    }

    public Task<FlowSnapshot?> GetAsync(CancellationToken cancellationToken) =>
        Task.FromResult(Exists ? Snapshot() : null);

    public async Task<FlowSnapshot> PauseAsync(bool paused, CancellationToken cancellationToken)
    {
        RequireExisting();
        if (State.IsPaused == paused)
            return Snapshot();

        if (!paused)
            AuthorizeCode(Plan);
        await CommitDefinitionAsync(
            (paused ? State : WithCaller()) with
            {
                IsPaused = paused,
            },
            Timetable
        );
        if (!paused)
            await AdvanceSoonAsync();
        return Snapshot();
    }

    public async Task<ScheduleFiring> RunAsync(
        string commandId,
        string? ask,
        CancellationToken cancellationToken
    )
    {
        RequireExisting();
        AuthorizeCode(Plan);
        if (ask is null)
            return await FireAsync(commandId, cancellationToken, ask, Initiators.Current);

        var request = JsonSerializer.Deserialize<FlowRunRequest>(ask, ContractsJson.Options)!;
        if (request.Parameters is not null)
            steps.Require(Plan, request.Parameters);
        if (request.From is { } from)
        {
            Plan.From(from);
            projects.Require(
                Name,
                ResourceUse.Read(ResourceKind.Task, request.SourceRunId ?? Name)
            );
            request = request with
            {
                SourceRunId = request.SourceRunId
                    ?? State.Job
                    ?? throw new InvalidInputException(
                        $"Flow '{Name}' has not run yet, so it cannot start at step '{from}'. Run the whole flow first, so that the earlier steps have results to reuse."
                    ),
            };
        }

        return await FireAsync(
            commandId,
            cancellationToken,
            JsonSerializer.Serialize(request, ContractsJson.Options),
            Initiators.Current
        );
    }

    public async Task<string> BackfillAsync(
        FlowBackfill backfill,
        CancellationToken cancellationToken
    )
    {
        RequireExisting();
        AuthorizeCode(Plan);
        if (backfill.Parallel is < 1 or > MaxParallel)
            throw new InvalidInputException(
                $"The backfill option 'parallel' must be 1 to {MaxParallel} concurrent runs, got {backfill.Parallel}."
            );

        RequireMatchingRange(backfill);
        if (backfill.Dataset is not null)
            projects.Require(Name, ResourceUse.Read(ResourceKind.Dataset, backfill.Dataset));

        var found = backfill.Dataset is { } dataset
            ? await causes.ListAsync(dataset, backfill, Now, cancellationToken)
            : GetBackfillTimes(backfill);
        if (found.Count is 0 or > BackfillDocument.MaxRuns)
            throw new InvalidInputException(
                $"The backfill range is {(found.Count == 0 ? "empty" : "too large")}. A backfill must have 1 to {BackfillDocument.MaxRuns} runs, one for each dataset version or scheduled time in the range."
            );

        List<BackfillTrigger> runs =
        [
            .. found.Select(cause => new BackfillTrigger(
                GetRunId(cause.Cause),
                cause.Cause,
                cause.Due
            )),
        ];
        var id =
            $"{Name}.fill-{Derivations.HashOf([$"{backfill.Parallel}", .. runs.Select(cause => cause.Run)])[..12]}";

        var work = GrainFactory.GetGrain<IWorkGrain>(id);
        if (await work.GetAsync(cancellationToken) is { } existing)
        {
            if (existing.Phase is WorkPhase.Failed or WorkPhase.Cancelled)
                await work.ResumeAsync(cancellationToken);
            return id;
        }

        CurrentOwner.Set(State.CodeOwner);
        await work.SubmitAsync(
            new WorkSpec
            {
                Kind = BackfillDocument.Kind,
                Document = JsonSerializer.Serialize(
                    new BackfillDocument
                    {
                        Run = CreateRunDocument("", default),
                        Causes = runs,
                        Parallel = backfill.Parallel,
                    },
                    ContractsJson.Options
                ),
                SubmittedBy = $"flow/{Name}",
            },
            cancellationToken
        );
        return id;
    }

    public Task NoticeAsync(CancellationToken cancellationToken) =>
        // This call can interleave with the first SetAsync, so a flow that does not exist yet also schedules a check.
        IsPaused ? Task.CompletedTask : AdvanceSoonAsync();

    public async Task TakeAsync(
        string topic,
        string cause,
        string ask,
        CancellationToken cancellationToken
    )
    {
        if (Exists && Plan.Document.Triggers.Any(trigger => trigger.Topic == topic))
            await FireForAsync(
                new ScheduleFiring
                {
                    Due = Now,
                    Outcome = FiringOutcome.Starting,
                    Cause = cause,
                    Job = GetRunId(cause),
                    Ask = ask,
                },
                cancellationToken
            );
    }

    public async Task EndAsync(string run, string? error, CancellationToken cancellationToken)
    {
        if (!Exists)
            return;

        ScheduleFiring WithResult(ScheduleFiring firing) =>
            firing.Job == run ? firing with { Succeeded = error is null, Error = error } : firing;

        await CommitAsync(
            State with
            {
                Succeeded = error is null ? run : State.Succeeded,
                Firings = [.. State.Firings.Select(WithResult)],
            }
        );
        if (error is null)
            await notices.NotifyAsync(Notices.Flow(Name), cancellationToken);
    }

    protected override string JobOf(DateTimeOffset due) => GetRunId($"{due:O}");

    protected override async Task<(ScheduleFiring Firing, FlowState State)?> FindTriggerAsync(
        CancellationToken cancellationToken
    )
    {
        if (
            await causes.FindAsync(
                Plan.Document.Triggers.Where(IsPermitted),
                State.Seen,
                cancellationToken
            )
            is not var (cause, seen)
        )
            return null;

        return (
            new ScheduleFiring
            {
                Due = Now,
                Outcome = FiringOutcome.Starting,
                Cause = cause,
                Job = GetRunId(cause),
            },
            State with
            {
                Seen = seen,
            }
        );
    }

    protected override async Task<bool> IsScheduledRunNeededAsync(
        CancellationToken cancellationToken
    ) =>
        Plan.Document.IfNewEvents is not { } model
        || await causes.HasNewEventsAsync(model, cancellationToken);

    protected override async Task SubmitAsync(
        ScheduleFiring firing,
        CancellationToken cancellationToken
    )
    {
        var run = GrainFactory.GetGrain<IWorkGrain>(firing.Job!);
        // Keep a run that was already submitted, even if the flow's definition has changed since.
        if (await run.GetAsync(cancellationToken) is not null)
            return;

        var cause = firing.Cause
            ?? (firing.IsManual ? FlowRunDocument.ManualCause : $"{firing.Due:O}");
        var request = firing.Ask is { } json
            ? JsonSerializer.Deserialize<FlowRunRequest>(json, ContractsJson.Options)
            : null;
        CurrentOwner.Set(State.CodeOwner);
        Initiators.Set(firing.Initiators ?? State.Initiators, State.SetBy);
        await run.SubmitAsync(
            new WorkSpec
            {
                Kind = FlowRunDocument.Kind,
                Document = JsonSerializer.Serialize(
                    CreateRunDocument(cause, firing.Due) with
                    {
                        Ask = request,
                    },
                    ContractsJson.Options
                ),
                SubmittedBy = $"flow/{Name}",
                KeepFor = FlowRunDocument.KeptFor,
            },
            cancellationToken
        );
    }

    protected override async Task<bool> IsJobActiveAsync(
        string job,
        CancellationToken cancellationToken
    ) =>
        await GrainFactory.GetGrain<IWorkGrain>(job).GetAsync(cancellationToken)
            is { Phase: < WorkPhase.Succeeded };

    protected override async Task CancelAsync(string job, CancellationToken cancellationToken) =>
        await GrainFactory.GetGrain<IWorkGrain>(job).CancelAsync(cancellationToken);

    protected override object Summarize(ScheduleFiring? lastFiring, DateTimeOffset? next) =>
        new FlowSummary
        {
            Name = Name,
            IsPaused = IsPaused,
            Next = next,
            Awaited = FlowTriggerSources.Describe(Plan, State.Seen, IsPermitted),
            Cron = Timetable?.Cron,
            TimeZone = Timetable?.TimeZone,
            LastFiring = lastFiring,
            CreatedAt = State.CreatedAt,
        };

    /// <summary>If the flow runs code, requires that the caller may do so and returns the caller; a run's parameters can change what the code does.</summary>
    private string? AuthorizeCode(FlowPlan plan) =>
        steps.RunsCode(plan)
            ? ServiceProvider.GetRequiredService<ICodeAccess>().Require(Name)
            : null;

    private FlowState WithCaller() =>
        State with
        {
            Initiators = Initiators.AddTo(State.Initiators ?? [State.SetBy]),
        };

    // The hash includes the document: a deleted and recreated flow restarts at revision 1 while its old runs still exist.
    private string GetRunId(string cause) =>
        $"{Name}.{Derivations.HashOf(Name, $"{State.Revision}", State.OriginalDocument ?? State.Document!, cause)[..12]}";

    private FlowSnapshot Snapshot() =>
        new()
        {
            Name = Name,
            Document = State.Document!,
            Revision = State.Revision,
            IsPaused = State.IsPaused,
            SetBy = State.SetBy,
            CreatedAt = State.CreatedAt,
            Next = NextTimes(PreviewCount),
            Awaited = FlowTriggerSources.Describe(Plan, State.Seen, IsPermitted),
            Run = State.Job,
            Pending = State.Starting ?? State.Waiting,
            Firings = State.Firings,
            Succeeded = State.Succeeded,
        };

    // A trigger whose source is no longer shared does not fire.
    private bool IsPermitted(FlowTrigger trigger) =>
        trigger.GetUses().All(use => projects.Permits(projects.OwnerOf(Name), use));

    private static FlowPlan ParsePlan(string document) =>
        FlowDocument.TryParse(document, out var plan, out var errors)
            ? plan
            : throw DocumentError.ToException("flow", errors);

    private FlowRunDocument CreateRunDocument(string cause, DateTimeOffset due) =>
        new()
        {
            Flow = Name,
            Revision = State.Revision,
            Text = State.Document!,
            Cause = cause,
            Due = due,
        };

    private static void RequireMatchingRange(FlowBackfill backfill)
    {
        if (backfill.Dataset is not null && (backfill.From ?? backfill.Until) is not null)
            throw new InvalidInputException(
                "A backfill of a dataset selects versions by number, not by time. Remove the options 'from' and 'until', and specify a range of versions instead."
            );
        if (backfill.Dataset is null && (backfill.FirstVersion > 1 || backfill.LastVersion > 0))
            throw new InvalidInputException(
                "The backfill has a range of dataset versions, but no dataset. Specify the dataset in the option 'dataset'."
            );
    }

    private List<(string Cause, DateTimeOffset Due)> GetBackfillTimes(FlowBackfill backfill)
    {
        if (Timetable is not { } timetable || backfill.From is not { } from)
            throw new InvalidInputException(
                Timetable is null
                    ? $"Flow '{Name}' has no schedule, so there are no scheduled runs to backfill. To backfill dataset versions instead, specify a dataset."
                    : "The backfill needs a start time. Specify it in the option 'from'."
            );

        // A future run that is executed now would have the scheduled run's id, and would therefore replace it.
        var now = Now;
        var until = backfill.Until is { } given && given < now ? given : now;
        return
        [
            .. Times(timetable)
                .Next(from.AddTicks(-1), BackfillDocument.MaxRuns + 1)
                .TakeWhile(time => time <= until)
                .Select(time => ($"{time:O}", time)),
        ];
    }
}
