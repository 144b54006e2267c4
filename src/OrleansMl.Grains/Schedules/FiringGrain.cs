using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Schedules;
using OrleansMl.Core.Schedules;
using OrleansMl.Grains.Operations;
using OrleansMl.Services.Operations;

namespace OrleansMl.Grains.Schedules;

/// <summary>Base class of schedules and flows: starts a job whenever a schedule time is due or a trigger fires.</summary>
/// <remarks>
/// A reminder fires at the next due time, then every minute until everything due is handled. Each firing is persisted, its job is
/// submitted under an id derived from the trigger, and the outcome is persisted. If a silo fails in between, the next reminder
/// resubmits the same id, which creates no duplicate.
/// </remarks>
internal abstract partial class FiringGrain<TState> : Grain, IRemindable
    where TState : class, IFiringState<TState>, new()
{
    private const string ReminderName = "fire";
    private const int MaxErrorLength = 2_000;
    private static readonly TimeSpan MaxReminderDelay = TimeSpan.FromDays(1);
    private readonly DurableState<TState> _state;
    private readonly CatalogPublisher _publisher;
    private readonly FiringServices _services;
    private (Timetable Timetable, ScheduleTimes Times)? _times;
    private IGrainTimer? _timer;
    private bool _checkRequested;
    private Task _reminderUpdate = Task.CompletedTask;

    protected FiringGrain(IPersistentState<TState> storage, FiringServices services)
    {
        _services = services;
        _state = new DurableState<TState>(storage, GrainContext, services.Logger);
        _publisher = new CatalogPublisher(this, services.Catalog, services.Logger);
    }

    /// <summary>The delay before unfinished work is retried.</summary>
    protected static TimeSpan RetryPeriod { get; } = TimeSpan.FromMinutes(1);

    protected string Name => this.GetPrimaryKeyString();

    protected TState State => _state.Current;

    protected DateTimeOffset Now => _services.Time.GetUtcNow();

    protected ScheduleOptions Options => _services.Options;

    /// <summary>The resource type for messages, such as <c>schedule</c>.</summary>
    protected abstract string What { get; }

    protected abstract bool IsThere { get; }

    protected abstract bool IsPaused { get; }

    protected abstract OverlapPolicy Overlap { get; }

    /// <summary>The schedule; null if there is none.</summary>
    protected abstract Timetable? Timetable { get; }

    /// <summary>Returns the id of the job for a schedule time.</summary>
    protected abstract string JobOf(DateTimeOffset due);

    /// <summary>Submits a firing's job. Must be idempotent for the same job id.</summary>
    protected abstract Task SubmitAsync(ScheduleFiring firing, CancellationToken cancellationToken);

    /// <summary>Returns whether a job is queued or running.</summary>
    protected abstract Task<bool> IsJobActiveAsync(
        string? job,
        CancellationToken cancellationToken
    );

    protected abstract Task CancelAsync(string job, CancellationToken cancellationToken);

    protected abstract CatalogChange Row();

    public override async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        if (IsThere)
            await _publisher.PublishAsync(Row);
    }

    public Task ReceiveReminder(string reminderName, TickStatus status) =>
        AdvanceAsync(CancellationToken.None);

    /// <summary>Returns a firing for a trigger other than the schedule, with the state to persist for it; null if none has fired.</summary>
    protected virtual Task<(ScheduleFiring Firing, TState State)?> FindTriggerAsync(
        CancellationToken cancellationToken
    ) => Task.FromResult<(ScheduleFiring, TState)?>(null);

    /// <summary>Starts everything that is due and schedules the next wake-up.</summary>
    protected async Task AdvanceAsync(CancellationToken cancellationToken)
    {
        _checkRequested = false;
        if (State.Firing.Starting is not null)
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
        string? ask = null
    )
    {
        CommandIds.Check(commandId);
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(commandId));
        var job = $"{Name}-run-{Convert.ToHexStringLower(hash.AsSpan(0, 8))}";
        if (FindFiring(job) is { } known)
        {
            await AdvanceAsync(cancellationToken);
            return FindFiring(job) ?? known;
        }

        if (State.Firing.Starting is not null)
            await SubmitStartingAsync(cancellationToken);
        if (State.Firing.Starting is { } other)
            throw new UnavailableException(
                $"{Capitalize(What)} '{Name}': the job due at {other.Due:O} has not been submitted yet ({other.Error}); try again in a minute."
            );

        await ProcessFiringAsync(
            new ScheduleFiring
            {
                Due = Now,
                Outcome = FiringOutcome.Starting,
                Job = job,
                IsManual = true,
                Ask = ask,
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
        if (FindFiring(firing.Job!) is not null)
            return;
        if (IsPaused || State.Firing is not { Starting: null, Waiting: null })
            throw new UnavailableException(
                $"{Capitalize(What)} '{Name}' {(IsPaused ? "is paused" : "already has a run waiting to start")}."
            );

        await ProcessFiringAsync(firing, State, cancellationToken);
        await ScheduleWakeUpAsync();
    }

    protected async Task CommitAsync(TState next)
    {
        await _state.CommitAsync(next);
        await _publisher.PublishAsync(Row);
    }

    /// <summary>Persists a changed definition. Sets a retry reminder first, so that a silo failure cannot leave the grain without one.</summary>
    protected async Task CommitDefinitionAsync(TState next)
    {
        await SetReminderAsync(Now + RetryPeriod);
        await CommitAsync(next);
        await ScheduleWakeUpAsync();
    }

    protected async Task RemoveAsync(string catalogKind, CancellationToken cancellationToken)
    {
        await _services.Catalog.RemoveAsync(catalogKind, Name, cancellationToken);
        await _state.ClearAsync();
        // Harmless if this fails: a reminder that finds no state unregisters itself.
        await SetReminderAsync(null);
    }

    /// <exception cref="OverloadedException">The cluster's limit is reached.</exception>
    protected async Task RequireCapacityAsync(
        string catalogKind,
        CancellationToken cancellationToken
    )
    {
        var counts = await _services.Catalog.CountAsync(catalogKind, cancellationToken);
        if (counts.Values.Sum() >= Options.Limit)
            throw new OverloadedException(
                $"The cluster has {counts.Values.Sum()} {What}s, the maximum allowed ({ScheduleOptions.Section}:{nameof(ScheduleOptions.Limit)}): delete one first."
            );
    }

    protected ScheduleTimes Times(Timetable timetable)
    {
        if (_times is { } known && known.Timetable == timetable)
            return known.Times;
        if (!ScheduleTimes.TryCreate(Name, timetable, out var times, out var problem))
            // The timetable was valid when it was set, so this silo must lack the time zone.
            throw new UnavailableException(
                $"{Capitalize(What)} '{Name}' can't be evaluated on this silo: {problem}"
            );

        _times = (timetable, times);
        return times;
    }

    /// <summary>Returns the upcoming schedule times, including jitter.</summary>
    protected IReadOnlyList<DateTimeOffset> NextTimes(int count)
    {
        if (IsPaused || Timetable is not { } timetable)
            return [];

        var times = Times(timetable);
        return
        [
            .. DueFiring
                .Coming(times, timetable, State.Firing.Cursor, Now)
                .Take(count)
                .Select(times.Jittered),
        ];
    }

    /// <summary>Starts the queued firing once the previous job has ended.</summary>
    private async Task StartWaitingAsync(CancellationToken cancellationToken)
    {
        if (State.Firing is not { Starting: null, Waiting: { } waiting } current)
            return;
        if (!MayStart(waiting) || await IsJobActiveAsync(current.Job, cancellationToken))
            return;

        await ProcessFiringAsync(
            waiting with
            {
                Outcome = FiringOutcome.Starting,
            },
            State.With(current with { Waiting = null }),
            cancellationToken
        );
    }

    /// <summary>Processes the schedule times between the cursor and now, according to the misfire policy.</summary>
    private async Task FireDueTimesAsync(CancellationToken cancellationToken)
    {
        while (
            IsThere
            && !IsPaused
            && Timetable is { } timetable
            && State.Firing is { Starting: null } firing
            // With FireAll, every time gets its own job, so the next one is processed only when none is waiting.
            && (firing.Waiting is null || timetable.Misfire is not MisfirePolicy.FireAll)
            && DueFiring.At(Times(timetable), timetable, firing.Cursor, Now) is { } due
        )
        {
            var history = due.Missed is { } missed
                ? AddToHistory(firing.Firings, missed)
                : firing.Firings;
            var next = State.With(firing with { Cursor = due.Cursor, Firings = history });

            if (due.Fire is { } time)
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
            IsThere
            && !IsPaused
            // Pending firings go first. Triggers are checked afterwards, so that the next run uses their latest values.
            && State.Firing is { Starting: null, Waiting: null }
            && await FindTriggerAsync(cancellationToken) is var (cause, state)
        )
            await ProcessFiringAsync(cause, state, cancellationToken);
    }

    /// <summary>Applies the overlap policy, persists the decision together with the given state, and starts the job if allowed.</summary>
    private async Task ProcessFiringAsync(
        ScheduleFiring firing,
        TState state,
        CancellationToken cancellationToken
    )
    {
        var decided = firing with { At = Now };
        var current = state.Firing;
        if (await IsJobActiveAsync(current.Job, cancellationToken))
            decided = ApplyOverlapPolicy(decided, current);

        await CommitAsync(
            state.With(
                decided.Outcome switch
                {
                    FiringOutcome.Starting => current with { Starting = decided },
                    FiringOutcome.Waiting => current with { Waiting = decided },
                    _ => current with { Firings = AddToHistory(current.Firings, decided) },
                }
            )
        );

        if (decided.Outcome is FiringOutcome.Starting)
            await SubmitStartingAsync(cancellationToken);
        else if (decided.Outcome is FiringOutcome.Overlapped)
            RecordOutcome(decided);
    }

    private ScheduleFiring ApplyOverlapPolicy(ScheduleFiring firing, FiringState current) =>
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
        var current = State.Firing;
        var firing = current.Starting!;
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
            LogSubmitFailed(_services.Logger, error, What, Name, firing.Due);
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
                error is InvalidInputException or NotFoundException or ConflictException
                || result.Tries >= Options.MaxSubmitAttempts;
            if (isPermanent)
                result = result with { Outcome = FiringOutcome.Failed };
        }

        if (result.Outcome is FiringOutcome.Starting)
        {
            await CommitAsync(State.With(current with { Starting = result }));
            return;
        }

        await CommitAsync(
            State.With(
                current with
                {
                    Starting = null,
                    Job = result.Outcome is FiringOutcome.Started ? result.Job : current.Job,
                    Firings = AddToHistory(current.Firings, result),
                }
            )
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

    private bool MayStart(ScheduleFiring waiting) => waiting.IsManual || (IsThere && !IsPaused);

    private IReadOnlyList<ScheduleFiring> AddToHistory(
        IReadOnlyList<ScheduleFiring> firings,
        ScheduleFiring firing
    ) =>
        // The request is dropped from the history: it can be large, and the job already stores it.
        [firing with { Ask = null }, .. firings.Take(Options.History - 1)];

    private ScheduleFiring? FindFiring(string job)
    {
        var current = State.Firing;
        if (current.Starting?.Job == job)
            return current.Starting;
        if (current.Waiting?.Job == job)
            return current.Waiting;
        return current.Firings.FirstOrDefault(firing => firing.Job == job);
    }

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
            What,
            Name,
            firing.Due,
            firing.Outcome,
            firing.Job ?? "none",
            firing.Error ?? ""
        );
    }

    private static string Capitalize(string word) => $"{char.ToUpperInvariant(word[0])}{word[1..]}";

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
        "The {What} {Name}: the job due at {Due} could not be submitted; trying again in a minute."
    )]
    private static partial void LogSubmitFailed(
        ILogger logger,
        Exception error,
        string what,
        string name,
        DateTimeOffset due
    );
}
