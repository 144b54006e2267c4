using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Schedules;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Schedules;
using OrleansMl.Grains.Operations;
using OrleansMl.Grains.Schedules;
using OrleansMl.Services.Operations;

namespace OrleansMl.Grains.Flows;

// Firing: turns due times and triggers into jobs, according to the misfire and overlap policies.
internal abstract partial class FlowGrainBase
{
    private const int MaxErrorLength = 2_000;

    /// <summary>Returns the id of the job for a schedule time.</summary>
    protected abstract string JobOf(DateTimeOffset due);

    /// <summary>Submits a firing's job. Must be idempotent for the same job id.</summary>
    protected abstract Task SubmitAsync(ScheduleFiring firing, CancellationToken cancellationToken);

    /// <summary>Returns whether a job is queued or running.</summary>
    protected abstract Task<bool> IsJobActiveAsync(string job, CancellationToken cancellationToken);

    protected abstract Task CancelAsync(string job, CancellationToken cancellationToken);

    /// <summary>Returns a firing for a trigger other than the schedule, with the state to persist for it; null if none has fired.</summary>
    protected virtual Task<(ScheduleFiring Firing, FlowState State)?> FindTriggerAsync(
        CancellationToken cancellationToken
    ) => Task.FromResult<(ScheduleFiring, FlowState)?>(null);

    /// <summary>Returns false if a schedule time should pass without a job.</summary>
    protected virtual Task<bool> IsScheduledRunNeededAsync(CancellationToken cancellationToken) =>
        Task.FromResult(true);

    /// <summary>Starts everything that is due and schedules the next wake-up.</summary>
    private async Task AdvanceAsync(CancellationToken cancellationToken)
    {
        _checkRequested = false;
        if (State.Starting is not null)
            await SubmitStartingAsync(cancellationToken);
        await StartWaitingAsync(cancellationToken);
        await FireDueTimesAsync(cancellationToken);
        await FireTriggersAsync(cancellationToken);
        await ScheduleWakeUpAsync();
    }

    /// <summary>Fires immediately, even if paused, subject to the overlap policy. Idempotent for the same command id.</summary>
    /// <exception cref="UnavailableException">An earlier firing's job has not been submitted yet.</exception>
    protected async Task<ScheduleFiring> FireAsync(
        string commandId,
        CancellationToken cancellationToken,
        string? request = null,
        IReadOnlyList<string>? initiators = null
    )
    {
        RequireExisting();
        CommandIds.Check(commandId);
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(commandId));
        var job = $"{Name}-run-{Convert.ToHexStringLower(hash.AsSpan(0, 8))}";
        if (FindFiring(job) is { } known)
        {
            await AdvanceAsync(cancellationToken);
            return FindFiring(job) ?? known;
        }

        if (State.Starting is not null)
            await SubmitStartingAsync(cancellationToken);
        if (State.Starting is { } other)
            throw new UnavailableException(
                $"{Title} cannot run now: an earlier job, due at {other.Due:O}, is still waiting to be submitted. Try again in a minute. The earlier job is delayed by this error: {other.Error}"
            );

        await ProcessFiringAsync(
            new ScheduleFiring
            {
                Due = Now,
                Outcome = FiringOutcome.Starting,
                Job = job,
                IsManual = true,
                Ask = request,
                Initiators = initiators,
            },
            State,
            cancellationToken
        );
        await ScheduleWakeUpAsync();
        return FindFiring(job)!;
    }

    /// <summary>Fires for a trigger that the caller stores and redelivers. Idempotent for the same job id.</summary>
    /// <exception cref="UnavailableException">The trigger cannot be processed now and should be redelivered later.</exception>
    protected async Task FireForAsync(ScheduleFiring firing, CancellationToken cancellationToken)
    {
        // A failure between storing a firing and scheduling its wake-up leaves only the redelivery to resume it.
        if (HasPendingFiring && _timer is null)
            await ScheduleWakeUpAsync();

        if (FindFiring(firing.Job!) is not null)
            return;
        if (IsPaused || State is not { Starting: null, Waiting: null })
            throw new UnavailableException(
                $"{Title} {(IsPaused ? "is paused" : "already has a run waiting to start")}."
            );

        await ProcessFiringAsync(firing, State, cancellationToken);
        await ScheduleWakeUpAsync();
    }

    /// <summary>Starts the queued firing once the previous job has ended.</summary>
    private async Task StartWaitingAsync(CancellationToken cancellationToken)
    {
        if (State is not { Starting: null, Waiting: { } waiting })
            return;
        if (!MayStart(waiting) || await IsBusyAsync(cancellationToken))
            return;

        await ProcessFiringAsync(
            waiting with
            {
                Outcome = FiringOutcome.Starting,
            },
            State with
            {
                Waiting = null,
            },
            cancellationToken
        );
    }

    /// <summary>Processes the schedule times between the cursor and now, according to the misfire policy.</summary>
    private async Task FireDueTimesAsync(CancellationToken cancellationToken)
    {
        while (
            !IsPaused
            && Timetable is { } timetable
            && State.Starting is null
            // With FireAll, every time gets its own job, so the next one is processed only when none is waiting.
            && (State.Waiting is null || timetable.Misfire is not MisfirePolicy.FireAll)
            && DueFiring.At(Times(timetable), timetable, State.Cursor, Now) is { } due
        )
        {
            var history = due.Missed is { } missed
                ? AddToHistory(State.Firings, missed)
                : State.Firings;
            var next = State with { Cursor = due.Cursor, Firings = history };

            if (due.Fire is { } time && await IsScheduledRunNeededAsync(cancellationToken))
                await ProcessFiringAsync(
                    new ScheduleFiring
                    {
                        Due = time,
                        Outcome = FiringOutcome.Starting,
                        Job = JobOf(time),
                    },
                    next,
                    cancellationToken
                );
            else
                await CommitAsync(next);
            RecordOutcome(due.Missed);
        }
    }

    private async Task FireTriggersAsync(CancellationToken cancellationToken)
    {
        while (
            Exists
            && !IsPaused
            // Pending firings go first. Triggers are checked afterwards, so that the next run uses their latest values.
            && State is { Starting: null, Waiting: null }
            && await FindTriggerAsync(cancellationToken) is var (cause, state)
        )
            await ProcessFiringAsync(cause, state, cancellationToken);
    }

    /// <summary>Applies the overlap policy, persists the decision together with the given state, and starts the job if allowed.</summary>
    private async Task ProcessFiringAsync(
        ScheduleFiring firing,
        FlowState state,
        CancellationToken cancellationToken
    )
    {
        var decided = firing with { At = Now };
        if (await IsBusyAsync(cancellationToken))
            decided = ApplyOverlapPolicy(decided, state);

        await CommitAsync(
            decided.Outcome switch
            {
                FiringOutcome.Starting => state with { Starting = decided },
                FiringOutcome.Waiting => state with { Waiting = decided },
                _ => state with { Firings = AddToHistory(state.Firings, decided) },
            }
        );

        if (decided.Outcome is FiringOutcome.Starting)
            await SubmitStartingAsync(cancellationToken);
        else if (decided.Outcome is FiringOutcome.Overlapped)
            RecordOutcome(decided);
    }

    private ScheduleFiring ApplyOverlapPolicy(ScheduleFiring firing, FlowState current) =>
        Overlap switch
        {
            OverlapPolicy.Cancel => firing with { Cancels = current.Job },
            OverlapPolicy.Queue when current.Waiting is { } waiting => firing with
            {
                Outcome = FiringOutcome.Overlapped,
                Error =
                    $"job {current.Job} is still running, and the run due at {waiting.Due:O} is already waiting",
            },
            OverlapPolicy.Queue => firing with { Outcome = FiringOutcome.Waiting },
            _ => firing with
            {
                Outcome = FiringOutcome.Overlapped,
                Error = $"job {current.Job} is still running",
            },
        };

    /// <summary>Submits the job of the persisted firing and records the outcome.</summary>
    private async Task SubmitStartingAsync(CancellationToken cancellationToken)
    {
        var firing = State.Starting!;
        var result = firing;
        try
        {
            if (firing.Cancels is { } earlier)
                await CancelAsync(earlier, cancellationToken);
            await SubmitAsync(firing, cancellationToken);
            result = firing with { Outcome = FiringOutcome.Started, At = Now, Error = null };
        }
        catch (Exception error)
        {
            LogSubmitFailed(_services.Logger, error, _noun, Name, firing.Due);
            result = firing with
            {
                At = Now,
                Tries = firing.Tries + 1,
                Error =
                    error.Message.Length > MaxErrorLength
                        ? error.Message[..MaxErrorLength]
                        : error.Message,
            };
            var isPermanent =
                error
                    is InvalidInputException
                        or NotFoundException
                        or ConflictException
                        or AccessRefusedException
                || result.Tries >= Options.MaxSubmitAttempts;
            if (isPermanent)
                result = result with { Outcome = FiringOutcome.Failed };
        }

        if (result.Outcome is FiringOutcome.Starting)
        {
            await CommitAsync(State with { Starting = result });
            return;
        }

        await CommitAsync(
            State with
            {
                Starting = null,
                Job = result.Outcome is FiringOutcome.Started ? result.Job : State.Job,
                Firings = AddToHistory(State.Firings, result),
            }
        );

        if (
            result is { Outcome: FiringOutcome.Started, IsManual: false, Cause: null }
            && Timetable is { } timetable
        )
            ScheduleTelemetry.LateSeconds.Record(
                Math.Max(0, (Now - Times(timetable).Jittered(result.Due)).TotalSeconds)
            );
        RecordOutcome(result);
    }

    private async Task<bool> IsBusyAsync(CancellationToken cancellationToken) =>
        State.Job is { } job && await IsJobActiveAsync(job, cancellationToken);

    private bool MayStart(ScheduleFiring waiting) => waiting.IsManual || (Exists && !IsPaused);

    private IReadOnlyList<ScheduleFiring> AddToHistory(
        IReadOnlyList<ScheduleFiring> firings,
        ScheduleFiring firing
    ) =>
        // The request is dropped from the history: it can be large, and the job already stores it.
        [firing with { Ask = null, Initiators = null }, .. firings.Take(Options.History - 1)];

    private ScheduleFiring? FindFiring(string job) =>
        new[] { State.Starting, State.Waiting }
            .Concat(State.Firings)
            .FirstOrDefault(firing => firing?.Job == job);

    private void RecordOutcome(ScheduleFiring? firing)
    {
        if (firing is null)
            return;

        ScheduleTelemetry.Firings.Add(
            firing.Count,
            GrainTelemetry.Tag("outcome", firing.Outcome.ToString().ToLowerInvariant())
        );
        LogFiring(
            _services.Logger,
            _noun,
            Name,
            firing.Due,
            firing.Outcome,
            firing.Job ?? "none",
            firing.Error ?? ""
        );
    }

    [LoggerMessage(
        LogLevel.Information,
        "The {What} {Name}: the run due at {Due} has outcome {Outcome} (job {Job}): {Error}"
    )]
    private static partial void LogFiring(
        ILogger logger,
        string what,
        string name,
        DateTimeOffset due,
        FiringOutcome outcome,
        string job,
        string error
    );

    [LoggerMessage(
        LogLevel.Warning,
        "The {What} {Name}: the job due at {Due} could not be submitted; trying again within a minute."
    )]
    private static partial void LogSubmitFailed(
        ILogger logger,
        Exception error,
        string what,
        string name,
        DateTimeOffset due
    );
}
