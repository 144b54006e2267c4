using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Schedules;
using OrleansMl.Core.Schedules;
using OrleansMl.Grains.Operations;
using OrleansMl.Services.Operations;

namespace OrleansMl.Grains.Schedules;

/// <summary>
/// Something that begins jobs at its times. A reminder wakes it at the next one, and each minute after that until it has done what was
/// due. A firing is first written down, then its job is submitted under an id made of its cause, then that is written down: whatever dies
/// between, the next wake-up submits the same job again, which is the same job.
/// </summary>
internal abstract partial class FiringGrain<TState> : Grain, IRemindable
    where TState : class, IFiringState<TState>, new()
{
    private const string Reminder = "fire";
    private const int MaxError = 2_000;
    private static readonly TimeSpan LongestSleep = TimeSpan.FromDays(1);
    private readonly DurableState<TState> _state;
    private readonly CatalogPublisher _publisher;
    private readonly FiringServices _services;
    private (Timetable Timetable, ScheduleTimes Times)? _times;
    private IGrainTimer? _timer;
    private bool _looksSoon;
    private Task _sleeping = Task.CompletedTask;

    protected FiringGrain(IPersistentState<TState> storage, FiringServices services)
    {
        _services = services;
        _state = new DurableState<TState>(storage, GrainContext, services.Logger);
        _publisher = new CatalogPublisher(this, services.Catalog, services.Logger);
    }

    /// <summary>How soon it looks again at what it could not do.</summary>
    protected static TimeSpan Again { get; } = TimeSpan.FromMinutes(1);

    protected string Name => this.GetPrimaryKeyString();

    protected TState State => _state.Current;

    protected DateTimeOffset Now => _services.Time.GetUtcNow();

    protected ScheduleOptions Options => _services.Options;

    /// <summary>What it is, for messages: <c>schedule</c>.</summary>
    protected abstract string What { get; }

    protected abstract bool IsThere { get; }

    protected abstract bool IsPaused { get; }

    protected abstract OverlapPolicy Overlap { get; }

    /// <summary>When it fires by itself; null: never.</summary>
    protected abstract Timetable? Timetable { get; }

    /// <summary>The id of the job of a time.</summary>
    protected abstract string JobOf(DateTimeOffset due);

    /// <summary>Submits a firing's job; the same id again is the same job.</summary>
    protected abstract Task SubmitAsync(ScheduleFiring firing, CancellationToken cancellationToken);

    /// <summary>Whether a job waits or runs.</summary>
    protected abstract Task<bool> GoesOnAsync(string? job, CancellationToken cancellationToken);

    protected abstract Task CancelAsync(string job, CancellationToken cancellationToken);

    protected abstract CatalogChange Row();

    public override async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        if (IsThere)
            await _publisher.PublishAsync(Row);
    }

    public Task ReceiveReminder(string reminderName, TickStatus status) =>
        AdvanceAsync(CancellationToken.None);

    /// <summary>Something beside the clock that it fires for, with the state in which that is decided; null: nothing.</summary>
    protected virtual Task<(ScheduleFiring Firing, TState State)?> FindCauseAsync(
        CancellationToken cancellationToken
    ) => Task.FromResult<(ScheduleFiring, TState)?>(null);

    /// <summary>Does what is due, and says when to be woken next.</summary>
    protected async Task AdvanceAsync(CancellationToken cancellationToken)
    {
        _looksSoon = false;
        if (State.Firing.Starting is not null)
            await StartAsync(cancellationToken);
        if (
            State.Firing is { Starting: null, Waiting: { } waiting } held
            && MayStart(waiting)
            && !await GoesOnAsync(held.Job, cancellationToken)
        )
            await DecideAsync(
                waiting with
                {
                    Outcome = FiringOutcome.Starting,
                },
                State.With(held with { Waiting = null }),
                cancellationToken
            );
        while (
            IsThere
            && !IsPaused
            && Timetable is { } timetable
            && State.Firing is { Starting: null } firing
            // Where each time has its job, the next one is decided when none waits.
            && (firing.Waiting is null || timetable.Misfire is not MisfirePolicy.FireAll)
            && DueFiring.At(Times(timetable), timetable, firing.Cursor, Now) is { } due
        )
        {
            var next = State.With(
                firing with
                {
                    Cursor = due.Cursor,
                    Firings = due.Missed is { } missed
                        ? Remember(firing.Firings, missed)
                        : firing.Firings,
                }
            );
            if (due.Fire is { } time)
                await DecideAsync(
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
            Tell(due.Missed);
        }
        while (
            IsThere
            && !IsPaused
            // What waits comes first; by then there may be something newer, which is the cause then.
            && State.Firing is { Starting: null, Waiting: null }
            && await FindCauseAsync(cancellationToken) is var (cause, state)
        )
            await DecideAsync(cause, state, cancellationToken);
        await WakeAsync();
    }

    /// <summary>Fires now, whatever the clock says and paused or not; the overlap policy holds. The same command is the same firing.</summary>
    /// <exception cref="UnavailableException">An earlier firing's job is not submitted yet.</exception>
    protected async Task<ScheduleFiring> FireAsync(
        string commandId,
        CancellationToken cancellationToken,
        string? ask = null
    )
    {
        CommandIds.Check(commandId);
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(commandId));
        var job = $"{Name}-run-{Convert.ToHexStringLower(hash.AsSpan(0, 8))}";
        if (Find(job) is { } known)
        {
            await AdvanceAsync(cancellationToken);
            return Find(job) ?? known;
        }
        if (State.Firing.Starting is not null)
            await StartAsync(cancellationToken);
        if (State.Firing.Starting is { } other)
            throw new UnavailableException(
                $"{Capital(What)} '{Name}': the job due at {other.Due:O} has not been submitted yet ({other.Error}); try again in a minute."
            );
        await DecideAsync(
            new ScheduleFiring
            {
                Due = Now,
                Outcome = FiringOutcome.Starting,
                Job = job,
                ByHand = true,
                Ask = ask,
            },
            State,
            cancellationToken
        );
        await WakeAsync();
        return Find(job)!;
    }

    /// <summary>Fires for a cause that is kept by who brings it. The same job again is the same firing.</summary>
    /// <exception cref="UnavailableException">It can't be decided now: bring it again later.</exception>
    protected async Task FireForAsync(ScheduleFiring firing, CancellationToken cancellationToken)
    {
        if (Find(firing.Job!) is not null)
            return;
        if (IsPaused || State.Firing is not { Starting: null, Waiting: null })
            throw new UnavailableException(
                $"{Capital(What)} '{Name}' {(IsPaused ? "is paused" : "already has a run waiting to start")}."
            );
        await DecideAsync(firing, State, cancellationToken);
        await WakeAsync();
    }

    protected async Task CommitAsync(TState next)
    {
        await _state.CommitAsync(next);
        await _publisher.PublishAsync(Row);
    }

    /// <summary>Writes other rules. Whatever dies here, the reminder comes in a minute and goes by what was written: it is never without one.</summary>
    protected async Task CommitRulesAsync(TState next)
    {
        await SleepAsync(Now + Again);
        await CommitAsync(next);
        await WakeAsync();
    }

    protected async Task RemoveAsync(string catalogKind, CancellationToken cancellationToken)
    {
        await _services.Catalog.RemoveAsync(catalogKind, Name, cancellationToken);
        await _state.ClearAsync();
        // Nothing is lost when this fails: a reminder that finds nothing goes.
        await SleepAsync(null);
    }

    /// <exception cref="OverloadedException">There are as many as may be.</exception>
    protected async Task RequireRoomAsync(string catalogKind, CancellationToken cancellationToken)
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
            // It could be read when it was set: this silo lacks the time zone.
            throw new UnavailableException(
                $"{Capital(What)} '{Name}' can't be evaluated on this silo: {problem}"
            );
        _times = (timetable, times);
        return times;
    }

    /// <summary>The next firings by the clock, jitter included.</summary>
    protected IReadOnlyList<DateTimeOffset> NextTimes(int count) =>
        IsPaused || Timetable is not { } timetable
            ? []
            :
            [
                .. DueFiring
                    .Coming(Times(timetable), timetable, State.Firing.Cursor, Now)
                    .Take(count)
                    .Select(Times(timetable).Jittered),
            ];

    protected Task WakeAsync()
    {
        // A reminder comes each minute at the most; while this activation lives, what waits need not wait for that.
        if (Haste is not { } haste || State.Firing is { Starting: null, Waiting: null })
        {
            _timer?.Dispose();
            _timer = null;
        }
        else
            _timer ??= this.RegisterGrainTimer(
                AdvanceAsync,
                new GrainTimerCreationOptions(haste, haste) { KeepAlive = true }
            );
        return SleepAsync(_looksSoon ? Now + Again : WakeUp());
    }

    /// <summary>How soon it looks again at what waits, as long as nothing dies; null: once a minute.</summary>
    protected virtual TimeSpan? Haste => null;

    /// <summary>Looks at what is due as soon as this call has ended; should the silo die, within a minute. May come while another call runs.</summary>
    protected async Task AdvanceSoonAsync()
    {
        _looksSoon = true;
        await SleepAsync(Now + Again);
        this.RegisterGrainTimer(
            AdvanceAsync,
            new GrainTimerCreationOptions(TimeSpan.Zero, Timeout.InfiniteTimeSpan)
            {
                KeepAlive = true,
            }
        );
    }

    /// <summary>Writes down what becomes of a firing, together with the rest of the state, and begins it.</summary>
    private async Task DecideAsync(
        ScheduleFiring firing,
        TState state,
        CancellationToken cancellationToken
    )
    {
        var decided = firing with { At = Now };
        var held = state.Firing;
        if (await GoesOnAsync(held.Job, cancellationToken))
        {
            decided = Overlap switch
            {
                OverlapPolicy.Cancel => decided with { Cancels = held.Job },
                OverlapPolicy.Queue when held.Waiting is null => decided with
                {
                    Outcome = FiringOutcome.Waiting,
                },
                _ => decided with
                {
                    Outcome = FiringOutcome.Overlapped,
                    Error =
                        Overlap is OverlapPolicy.Queue
                            ? $"job {held.Job} is still running, and the run due at {held.Waiting!.Due:O} is already waiting"
                            : $"job {held.Job} is still running",
                },
            };
        }
        await CommitAsync(
            state.With(
                decided.Outcome switch
                {
                    FiringOutcome.Starting => held with { Starting = decided },
                    FiringOutcome.Waiting => held with { Waiting = decided },
                    _ => held with { Firings = Remember(held.Firings, decided) },
                }
            )
        );
        if (decided.Outcome is FiringOutcome.Starting)
            await StartAsync(cancellationToken);
        else if (decided.Outcome is FiringOutcome.Overlapped)
            Tell(decided);
    }

    /// <summary>Submits the job of the firing that was written down, and writes down how that went.</summary>
    private async Task StartAsync(CancellationToken cancellationToken)
    {
        var held = State.Firing;
        var firing = held.Starting!;
        var ended = firing;
        try
        {
            if (firing.Cancels is { } earlier)
                await CancelAsync(earlier, cancellationToken);
            await SubmitAsync(firing, cancellationToken);
            ended = firing with { Outcome = FiringOutcome.Started, At = Now, Error = null };
        }
        catch (Exception error)
        {
            LogSubmitFailed(_services.Logger, error, What, Name, firing.Due);
            ended = firing with
            {
                At = Now,
                Tries = firing.Tries + 1,
                Error = error.Message.Length > MaxError ? error.Message[..MaxError] : error.Message,
            };
            var forGood =
                error is InvalidInputException or NotFoundException or ConflictException
                || ended.Tries >= Options.SubmitTries;
            if (forGood)
                ended = ended with { Outcome = FiringOutcome.Failed };
        }
        if (ended.Outcome is FiringOutcome.Starting)
        {
            await CommitAsync(State.With(held with { Starting = ended }));
            return;
        }
        await CommitAsync(
            State.With(
                held with
                {
                    Starting = null,
                    Job = ended.Outcome is FiringOutcome.Started ? ended.Job : held.Job,
                    Firings = Remember(held.Firings, ended),
                }
            )
        );
        if (
            ended is { Outcome: FiringOutcome.Started, ByHand: false, Cause: null }
            && Timetable is { } timetable
        )
            ScheduleTelemetry.LateSeconds.Record(
                Math.Max(0, (Now - Times(timetable).Jittered(ended.Due)).TotalSeconds)
            );
        Tell(ended);
    }

    /// <summary>When the state needs a look again; null: never.</summary>
    private DateTimeOffset? WakeUp()
    {
        if (!IsThere)
            return null;
        if (State.Firing.Starting is not null || (State.Firing.Waiting is { } w && MayStart(w)))
            return Now + Again;
        if (IsPaused)
            return null;
        return Timetable is { } timetable && Times(timetable).After(State.Firing.Cursor) is { } due
            ? Times(timetable).Jittered(due)
            : null;
    }

    private bool MayStart(ScheduleFiring waiting) => waiting.ByHand || (IsThere && !IsPaused);

    // One after another: a notice may come while the reminder is taken away.
    private Task SleepAsync(DateTimeOffset? until) => _sleeping = SleepAfterAsync(_sleeping, until);

    private async Task SleepAfterAsync(Task earlier, DateTimeOffset? until)
    {
        await earlier.ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext
        );
        if (until is { } time)
        {
            var sleep = time - Now;
            await this.RegisterOrUpdateReminder(
                Reminder,
                sleep < TimeSpan.Zero ? TimeSpan.Zero
                    : sleep > LongestSleep ? LongestSleep
                    : sleep,
                Again
            );
        }
        else if (await this.GetReminder(Reminder) is { } reminder)
            await this.UnregisterReminder(reminder);
    }

    private IReadOnlyList<ScheduleFiring> Remember(
        IReadOnlyList<ScheduleFiring> firings,
        ScheduleFiring firing
    ) =>
        // What was asked for stands in the job, and may be long.
        [firing with { Ask = null }, .. firings.Take(Options.History - 1)];

    private ScheduleFiring? Find(string job)
    {
        var held = State.Firing;
        return held.Starting?.Job == job ? held.Starting
            : held.Waiting?.Job == job ? held.Waiting
            : held.Firings.FirstOrDefault(firing => firing.Job == job);
    }

    private void Tell(ScheduleFiring? firing)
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

    private static string Capital(string word) => $"{char.ToUpperInvariant(word[0])}{word[1..]}";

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
