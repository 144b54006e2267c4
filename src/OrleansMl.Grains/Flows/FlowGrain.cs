using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Flows;
using OrleansMl.Contracts.Serving.Schedules;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Flows;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Schedules;
using OrleansMl.Grains.Operations;
using OrleansMl.Grains.Schedules;
using OrleansMl.Services.Flows;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Operations;

namespace OrleansMl.Grains.Flows;

/// <summary>A flow. A run's id is a hash of its cause, so that doubled reminders, two silos and repeated calls meet in one run.</summary>
[GrainType("flow")]
internal sealed class FlowGrain(
    [PersistentState("flow", GrainStorageNames.Default)] IPersistentState<FlowState> storage,
    FlowSteps steps,
    FlowCauses causes,
    INotices notices,
    IClusterUpgrade upgrade,
    FiringServices services
) : FiringGrain<FlowState>(storage, services), IFlowGrain
{
    // Its runs' and their steps' ids have more behind it.
    private const int MaxName = 40;
    private const int MaxBy = 200;
    private const int MaxParallel = 100;
    private const int Previewed = 10;
    private (string Document, FlowPlan Plan)? _plan;

    protected override string What => "flow";

    protected override bool IsThere => State.Document is not null;

    protected override bool IsPaused => State.IsPaused;

    protected override TimeSpan? Haste { get; } = TimeSpan.FromSeconds(1);

    protected override OverlapPolicy Overlap => Plan.Document.Overlap;

    protected override Timetable? Timetable => IsThere ? Plan.Document.Schedule : null;

    private FlowPlan Plan
    {
        get
        {
            if (_plan is not { } known || known.Document != State.Document)
                _plan = (State.Document!, Read(State.Document!));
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
        var state = State;
        if (!ResourceName.IsValid(Name) || Name.Length > MaxName)
            throw new InvalidInputException(
                $"'{Name}' is not a valid flow name: expected at most {MaxName} lower-case letters, digits, '.', '_' and '-', beginning with a letter or digit."
            );
        if (state.Document == document)
            return Snapshot();
        if (expected is { } revision && revision != state.Revision)
            throw new ConflictException(
                $"Flow '{Name}' has revision {state.Revision}, not {revision}: reload it and try again."
            );
        var plan = Read(document);
        steps.Require(plan);
        if (plan.Document.Schedule is { } timetable)
        {
            var problems = ScheduleChecks.Problems(Name, timetable, Options.MinInterval, Now);
            if (problems.Count > 0)
                throw new InvalidInputException(
                    $"Flow '{Name}', schedule: {string.Join(' ', problems)}"
                );
        }
        await causes.RequireNoCircleAsync(Name, plan, cancellationToken);
        await upgrade.RequireAsync(IClusterUpgrade.Since010, "Flows", cancellationToken);
        if (state.Document is null)
            await RequireRoomAsync(CatalogKinds.Flow, cancellationToken);
        // Notices come from now on; what is there already is no cause.
        await causes.WatchAsync(Name, plan.Document.Triggers, cancellationToken);
        var before = state.Document is null ? null : Plan;
        var old = before?.Document.Schedule;
        await CommitRulesAsync(
            state with
            {
                Document = document,
                Revision = state.Revision + 1,
                SetBy = by.Length > MaxBy ? by[..MaxBy] : by,
                CreatedAt = state.Document is null ? Now : state.CreatedAt,
                Cursor = old == plan.Document.Schedule && old is not null ? state.Cursor : Now,
                Seen = await causes.SeeAsync(plan, state.Seen, cancellationToken),
            }
        );
        if (before is not null)
            await causes.ForgetAsync(
                Name,
                before.Document.Triggers.Except(plan.Document.Triggers),
                cancellationToken
            );
        return Snapshot();
    }

    public Task<FlowSnapshot?> GetAsync(CancellationToken cancellationToken) =>
        Task.FromResult(IsThere ? Snapshot() : null);

    public async Task<FlowSnapshot> PauseAsync(bool paused, CancellationToken cancellationToken)
    {
        RequireThere();
        if (State.IsPaused == paused)
            return Snapshot();
        await CommitRulesAsync(
            State with
            {
                IsPaused = paused,
                Cursor = paused ? State.Cursor : Now,
            }
        );
        if (!paused)
            await AdvanceSoonAsync();
        return Snapshot();
    }

    public Task<ScheduleFiring> RunAsync(
        string commandId,
        string? ask,
        CancellationToken cancellationToken
    )
    {
        RequireThere();
        if (ask is null)
            return FireAsync(commandId, cancellationToken);
        var request = JsonSerializer.Deserialize<FlowRunRequest>(ask, ContractsJson.Options)!;
        if (request.Values is not null)
            steps.Require(Plan, request.Values);
        if (request.From is { } from)
        {
            Plan.From(from);
            request = request with
            {
                Of =
                    request.Of
                    ?? State.Job
                    ?? throw new InvalidInputException(
                        $"from: flow '{Name}' has not run yet, so the steps before '{from}' have no results to reuse."
                    ),
            };
        }
        return FireAsync(
            commandId,
            cancellationToken,
            JsonSerializer.Serialize(request, ContractsJson.Options)
        );
    }

    public async Task<string> BackfillAsync(
        FlowBackfill backfill,
        CancellationToken cancellationToken
    )
    {
        RequireThere();
        if (backfill.Parallel is < 1 or > MaxParallel)
            throw new InvalidInputException(
                $"parallel: expected 1 to {MaxParallel} concurrent runs, got {backfill.Parallel}."
            );
        var found = backfill.Dataset is { } dataset
            ? await causes.ListAsync(dataset, backfill, Now, cancellationToken)
            : TimesOf(backfill);
        if (found.Count is 0 or > BackfillDocument.MostRuns)
            throw new InvalidInputException(
                $"backfill: expected 1 to {BackfillDocument.MostRuns} dataset versions or schedule times, got {(found.Count == 0 ? "none" : "more")}."
            );
        List<BackfillCause> runs =
        [
            .. found.Select(cause => new BackfillCause(RunOf(cause.Cause), cause.Cause, cause.Due)),
        ];
        var id =
            $"{Name}.fill-{Derivations.HashOf([$"{backfill.Parallel}", .. runs.Select(cause => cause.Run)])[..12]}";
        var work = GrainFactory.GetGrain<IWorkGrain>(id);
        if (await work.GetAsync(cancellationToken) is { } asked)
        {
            if (asked.Phase is WorkPhase.Failed or WorkPhase.Cancelled)
                await work.ResumeAsync(cancellationToken);
            return id;
        }
        await work.SubmitAsync(
            new WorkSpec
            {
                Kind = BackfillDocument.Kind,
                Document = JsonSerializer.Serialize(
                    new BackfillDocument
                    {
                        Run = Document("", default),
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

    public async Task DeleteAsync(CancellationToken cancellationToken)
    {
        if (!IsThere)
            return;
        await causes.ForgetAsync(Name, Plan.Document.Triggers, cancellationToken);
        await RemoveAsync(CatalogKinds.Flow, cancellationToken);
    }

    public Task NoticeAsync(CancellationToken cancellationToken) =>
        // One that is just being set looks when it is there.
        IsThere && IsPaused
            ? Task.CompletedTask
            : AdvanceSoonAsync();

    public async Task TakeAsync(
        string topic,
        string cause,
        string ask,
        CancellationToken cancellationToken
    )
    {
        if (IsThere && Plan.Document.Triggers.Any(trigger => trigger.Topic == topic))
            await FireForAsync(
                new ScheduleFiring
                {
                    Due = Now,
                    Outcome = FiringOutcome.Starting,
                    Cause = cause,
                    Job = RunOf(cause),
                    Ask = ask,
                },
                cancellationToken
            );
    }

    public async Task EndAsync(string run, string? error, CancellationToken cancellationToken)
    {
        if (!IsThere)
            return;
        await CommitAsync(
            State with
            {
                Succeeded = error is null ? run : State.Succeeded,
                Firings =
                [
                    .. State.Firings.Select(firing =>
                        firing.Job == run
                            ? firing with
                            {
                                Succeeded = error is null,
                                Error = error,
                            }
                            : firing
                    ),
                ],
            }
        );
        if (error is null)
            await notices.TellAsync(Notices.Flow(Name), cancellationToken);
    }

    protected override string JobOf(DateTimeOffset due) => RunOf($"{due:O}");

    protected override async Task<(ScheduleFiring Firing, FlowState State)?> FindCauseAsync(
        CancellationToken cancellationToken
    )
    {
        if (await causes.FindAsync(Plan, State.Seen, cancellationToken) is not var (cause, seen))
            return null;
        return (
            new ScheduleFiring
            {
                Due = Now,
                Outcome = FiringOutcome.Starting,
                Cause = cause,
                Job = RunOf(cause),
            },
            State with
            {
                Seen = seen,
            }
        );
    }

    protected override async Task SubmitAsync(
        ScheduleFiring firing,
        CancellationToken cancellationToken
    )
    {
        var run = GrainFactory.GetGrain<IWorkGrain>(firing.Job!);
        // What was submitted before stands, even if the flow says something else since.
        if (await run.GetAsync(cancellationToken) is not null)
            return;
        await run.SubmitAsync(
            new WorkSpec
            {
                Kind = FlowRunDocument.Kind,
                Document = JsonSerializer.Serialize(
                    Document(
                        firing.Cause ?? (firing.ByHand ? "by hand" : $"{firing.Due:O}"),
                        firing.Due
                    ) with
                    {
                        Ask = firing.Ask is { } ask
                            ? JsonSerializer.Deserialize<FlowRunRequest>(ask, ContractsJson.Options)
                            : null,
                    },
                    ContractsJson.Options
                ),
                SubmittedBy = $"flow/{Name}",
                KeepFor = FlowRunDocument.KeptFor,
            },
            cancellationToken
        );
    }

    protected override async Task<bool> GoesOnAsync(
        string? job,
        CancellationToken cancellationToken
    ) =>
        job is not null
        && await GrainFactory.GetGrain<IWorkGrain>(job).GetAsync(cancellationToken)
            is { Phase: < WorkPhase.Succeeded };

    protected override async Task CancelAsync(string job, CancellationToken cancellationToken) =>
        await GrainFactory.GetGrain<IWorkGrain>(job).CancelAsync(cancellationToken);

    protected override CatalogChange Row()
    {
        if (!IsThere)
            return new CatalogChange(CatalogKinds.Flow, Name, null);
        var flow = Snapshot();
        return CatalogChange.Upsert(
            CatalogPublisher.Row(
                CatalogKinds.Flow,
                Name,
                flow.IsPaused ? "Paused" : "Active",
                flow.CreatedAt,
                new FlowSummary
                {
                    Name = Name,
                    IsPaused = flow.IsPaused,
                    Next = flow.Next.Count > 0 ? flow.Next[0] : null,
                    Awaited = flow.Awaited,
                    LastFiring = flow.Firings.Count > 0 ? flow.Firings[0] : null,
                    CreatedAt = flow.CreatedAt,
                }
            )
        );
    }

    // A flow that was deleted and set anew counts its revisions from 1 again, and its old runs are still there.
    private string RunOf(string cause) =>
        $"{Name}.{Derivations.HashOf(Name, $"{State.Revision}", State.Document!, cause)[..12]}";

    private FlowSnapshot Snapshot() =>
        new()
        {
            Name = Name,
            Document = State.Document!,
            Revision = State.Revision,
            IsPaused = State.IsPaused,
            SetBy = State.SetBy,
            CreatedAt = State.CreatedAt,
            Next = NextTimes(Previewed),
            Awaited = FlowCauses.Describe(Plan, State.Seen),
            Run = State.Job,
            Pending = State.Starting ?? State.Waiting,
            Firings = State.Firings,
            Succeeded = State.Succeeded,
        };

    private void RequireThere()
    {
        if (!IsThere)
            throw new NotFoundException($"Flow '{Name}' was not found.");
    }

    private static FlowPlan Read(string document) =>
        FlowDocument.TryParse(document, out var plan, out var errors)
            ? plan
            : throw DocumentError.Refuse("flow", errors);

    private FlowRunDocument Document(string cause, DateTimeOffset due) =>
        new()
        {
            Flow = Name,
            Revision = State.Revision,
            Text = State.Document!,
            Cause = cause,
            Due = due,
        };

    private List<(string Cause, DateTimeOffset Due)> TimesOf(FlowBackfill backfill)
    {
        if (Timetable is not { } timetable || backfill.From is not { } from)
            throw new InvalidInputException(
                Timetable is null
                    ? $"backfill: flow '{Name}' has no schedule; specify a dataset to run the flow for its versions."
                    : "from: specify the start time of the backfill."
            );
        return
        [
            .. Times(timetable)
                .Next(from.AddTicks(-1), BackfillDocument.MostRuns + 1)
                .TakeWhile(time => time <= (backfill.Until ?? Now))
                .Select(time => ($"{time:O}", time)),
        ];
    }
}
