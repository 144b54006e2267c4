using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Work;
using OrleansMl.Grains.Operations;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Work;

namespace OrleansMl.Grains.Work;

/// <summary>
/// A piece of work from its submission to its result, whatever its kind. Every step is written before it is acted on, under the number of
/// the attempt: an attempt that another one has followed is refused. What a dead silo left is gone on with by the next attempt, from the
/// last checkpoint. The work awaits the pool, which never waits for work.
/// </summary>
internal abstract partial class WorkItemGrain<TState, TSnapshot> : Grain, IWorkItem, IRemindable
    where TState : class, IWorkState<TState>, new()
    where TSnapshot : class
{
    private const string Expiry = "expiry";
    private static readonly TimeSpan ExpiryPeriod = TimeSpan.FromHours(1);

    // How often plain progress is written; watchers see it at once, and a silo that dies loses it.
    private static readonly TimeSpan ProgressWritePeriod = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan StartPeriod = TimeSpan.FromSeconds(1);
    private readonly DurableState<TState> _state;
    private readonly CatalogPublisher _rows;
    private readonly WorkItemServices _services;
    private readonly string _owner;
    private TaskCompletionSource _changed = new();
    private bool _isStarting;
    private bool _isGone;
    private DateTimeOffset _writtenAt;

    /// <param name="state">What is kept.</param>
    /// <param name="services">The silo's.</param>
    /// <param name="owner">What precedes the id where the work refers to artifacts and data sets.</param>
    protected WorkItemGrain(IPersistentState<TState> state, WorkItemServices services, string owner)
    {
        _state = new DurableState<TState>(state, GrainContext, services.Logger, Tell);
        _rows = new CatalogPublisher(this, services.Catalog, services.Logger);
        (_services, _owner) = (services, owner);
    }

    protected string Id => this.GetPrimaryKeyString();

    protected string Owner => $"{_owner}/{Id}";

    protected WorkKey Key => new(this.GetGrainId().Type.ToString()!, Id);

    protected TState State => _state.Current;

    protected bool Exists => State.Course.SubmittedAt != default;

    protected DateTimeOffset Now => _services.Time.GetUtcNow();

    protected IArtifactReferences References => _services.References;

    protected IWorkPool Pool => GrainFactory.GetGrain<IWorkPool>(ITrainingPoolGrain.Key);

    /// <summary>How much of its type may wait.</summary>
    protected abstract int QueueLimit { get; }

    protected abstract WorkLimits Limits { get; }

    /// <summary>How long it is kept after its end.</summary>
    protected abstract TimeSpan KeepFor(TState state);

    protected abstract PooledWork Needs { get; }

    protected abstract TSnapshot Snapshot();

    /// <summary>The snapshot with what others know.</summary>
    protected virtual Task<TSnapshot> DescribeAsync(CancellationToken cancellationToken) =>
        Task.FromResult(Snapshot());

    protected abstract CatalogEntry Row();

    protected abstract WorkStart Start(IReadOnlyList<string> slots);

    /// <summary>The state with what an attempt has reached; null: another attempt must have been here.</summary>
    protected abstract Task<TState?> TakeAsync(WorkReport report);

    /// <summary>The state with the result.</summary>
    protected abstract Task<TState> TakeResultAsync(string result);

    /// <summary>Keeps what the work needs from being deleted; repeating is harmless.</summary>
    protected virtual Task HoldAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>The opposite, once the work has ended.</summary>
    protected virtual Task LetGoAsync() => Task.CompletedTask;

    /// <summary>Refuses a client that may not know of the work.</summary>
    protected virtual void RequireCaller() { }

    /// <summary>What stays when the work is kept no longer; null: nothing.</summary>
    protected virtual TState? Expire() => null;

    public override async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        if (!Exists)
            return;
        await _rows.PublishAsync(Publish);
        // Without the pool nobody else notices what went with another silo.
        if (
            State.Course.Phase is WorkPhase.Queued or WorkPhase.Running
            && !await _services.HasPoolAsync(cancellationToken)
        )
            _ = StartAsync();
    }

    public override Task OnDeactivateAsync(
        DeactivationReason reason,
        CancellationToken cancellationToken
    )
    {
        _isGone = true;
        Tell();
        return Task.CompletedTask;
    }

    public async Task<TSnapshot?> GetAsync(CancellationToken cancellationToken)
    {
        if (!Exists)
            return null;
        RequireCaller();
        return await DescribeAsync(cancellationToken);
    }

    public async Task<TSnapshot?> WaitAsync(long seen, CancellationToken cancellationToken)
    {
        // Without a change in a while: as it is, then.
        if (Exists && Revision == seen && !State.Course.IsEnded)
            await _services.Polls.WaitAsync(_changed.Task, LongPoll.Longest, cancellationToken);
        return await GetAsync(cancellationToken);
    }

    public async Task<TSnapshot> CancelAsync(CancellationToken cancellationToken)
    {
        RequireExisting();
        var course = State.Course.Cancel(Now);
        if (course != State.Course)
        {
            await CommitAsync(State, course);
            await _services.TryAsync(Pool.RemoveAsync(Key, cancellationToken), Key);
        }
        return Snapshot();
    }

    public async Task<TSnapshot> ResumeAsync(CancellationToken cancellationToken)
    {
        RequireExisting();
        if (State.Course.Phase is not (WorkPhase.Failed or WorkPhase.Cancelled))
            throw new ConflictException(
                $"{Owner} is {State.Course.Phase}; only a failed or cancelled task can be resumed."
            );
        await HoldAsync(cancellationToken);
        await CommitAsync(State, State.Course.Resume());
        await EnqueueAsync(null, cancellationToken);
        return Snapshot();
    }

    public async Task<WorkStart?> BeginAsync(
        IReadOnlyList<string> slots,
        string leaseId,
        CancellationToken cancellationToken
    )
    {
        var course = State.Course;
        if (!Exists || course.Phase is not (WorkPhase.Queued or WorkPhase.Running))
            return null;
        if (course.Phase is WorkPhase.Running)
        {
            if (course.LeaseId == leaseId)
                return Start(slots);
            course = course.Close(Lost(course.Attempt, "superseded by a newer lease"), Limits, Now);
            if (course.IsEnded)
            {
                await CommitAsync(State, course);
                return null;
            }
        }
        await CommitAsync(State, course.Begin(slots[0], leaseId, 0, Limits, Now));
        return Start(slots);
    }

    public async Task<AttemptDirective> ReportAsync(
        WorkReport report,
        CancellationToken cancellationToken
    )
    {
        if (State.Course.Refuse(report.Attempt) is { } refusal)
            return refusal;
        if (report.File is { } file)
            await References.AddAsync(Owner, [file.Artifact], cancellationToken);
        if (await TakeAsync(report) is not { } next)
            return AttemptDirective.Stale;
        if (report.Progress is { } progress)
            Progress = progress;
        if (next != State || Now - _writtenAt >= ProgressWritePeriod)
            await CommitAsync(next, next.Course);
        else
        {
            Unwritten++;
            Tell();
        }
        return State.Course.Directive;
    }

    public async Task<AttemptDirective> CompleteAsync(
        int attempt,
        string result,
        CancellationToken cancellationToken
    )
    {
        if (State.Course is { Phase: WorkPhase.Succeeded } done && done.Attempt == attempt)
            return AttemptDirective.Continue;
        if (State.Course.Refuse(attempt) is { } refusal)
            return refusal;
        var lease = State.Course.LeaseId;
        var next = await TakeResultAsync(result);
        await CommitAsync(next, next.Course.Deliver(WorkPhase.Succeeded, Now));
        await EndLeaseAsync(attempt, lease);
        return AttemptDirective.Continue;
    }

    public async Task EndAttemptAsync(AttemptEnd end, CancellationToken cancellationToken)
    {
        var course = State.Course;
        if (course.Phase is not WorkPhase.Running || course.Attempt != end.Attempt)
            return;
        await CommitAsync(State, course.Close(end, Limits, Now));
        await EndLeaseAsync(end.Attempt, course.LeaseId);
    }

    public async Task<WorkStanding?> RepairAsync(CancellationToken cancellationToken)
    {
        if (!Exists)
        {
            // A row without work: its submission was refused, and the silo died while it cleared up.
            var row = Row();
            await _services.Catalog.RemoveAsync(row.Kind, row.Key, cancellationToken);
            return null;
        }
        await _rows.PublishAsync(Publish);
        return await _services.HasPoolAsync(cancellationToken)
            ? new WorkStanding(State.Course.Phase, State.Course.Attempt, Needs)
            : null;
    }

    public async Task ReceiveReminder(string reminderName, TickStatus status)
    {
        if (Exists && State.Course.IsEnded)
        {
            if (State.ExpiresAt > Now)
                return;
            await References.ReleaseAsync(Owner, CancellationToken.None);
            await LetGoAsync();
            if (Expire() is { } rest)
                await CommitAsync(rest, rest.Course);
            else
                await ForgetAsync();
        }
        if (await this.GetReminder(Expiry) is { } reminder)
            await this.UnregisterReminder(reminder);
    }

    /// <summary>Progress that is not written yet.</summary>
    protected WorkProgress? Progress { get; private set; }

    /// <summary>Counts the changes, those of progress too.</summary>
    protected long Revision => State.Revision + Unwritten;

    private long Unwritten { get; set; }

    /// <summary>Makes submitted work known; each part may be repeated. The row comes first: from then on the pool finds the work whatever dies.</summary>
    /// <exception cref="OverloadedException">Too much waits: nothing of it stays.</exception>
    protected async Task PlaceAsync(CancellationToken cancellationToken)
    {
        if (State.Course.Phase is not WorkPhase.Queued)
            return;
        await _services.Catalog.UpsertAsync(Row(), cancellationToken);
        try
        {
            await EnqueueAsync(QueueLimit, cancellationToken);
        }
        catch (OverloadedException)
        {
            await References.ReleaseAsync(Owner, cancellationToken);
            await LetGoAsync();
            await ForgetAsync();
            throw;
        }
    }

    /// <summary>Writes the state and tells it: to the catalogue and to whoever waits. What ends is kept for a while.</summary>
    protected async Task CommitAsync(TState next, WorkCourse course)
    {
        var ends = course.IsEnded && !State.Course.IsEnded;
        if (ends)
            // The reminder is there before the end is written, so that nothing is kept for ever.
            await this.RegisterOrUpdateReminder(Expiry, KeepFor(next), ExpiryPeriod);
        await _state.CommitAsync(
            next.With(
                course,
                Revision + 1,
                Progress,
                course.IsEnded ? State.ExpiresAt ?? Now + KeepFor(next) : null
            )
        );
        (Unwritten, _writtenAt) = (0, Now);
        Tell();
        await _rows.PublishAsync(Publish);
        if (!ends)
            return;
        LogEnded(_services.Logger, Key, course.Phase, course.Error ?? "");
        await _services.TryAsync(LetGoAsync(), Key);
    }

    protected virtual async Task ForgetAsync()
    {
        var row = Row();
        await _services.Catalog.RemoveAsync(row.Kind, row.Key, CancellationToken.None);
        await _state.ClearAsync();
    }

    private async Task EnqueueAsync(int? limit, CancellationToken cancellationToken)
    {
        if (await _services.HasPoolAsync(cancellationToken))
            await Pool.EnqueueAsync(Needs, limit, cancellationToken);
        else
            _ = StartAsync();
    }

    private async Task EndLeaseAsync(int attempt, string leaseId)
    {
        var again = State.Course.Phase is WorkPhase.Queued;
        if (await _services.HasPoolAsync(CancellationToken.None))
            await _services.TryAsync(
                Pool.EndLeaseAsync(Needs, attempt, leaseId, again, CancellationToken.None),
                Key
            );
        else if (again)
            _ = StartAsync();
    }

    /// <summary>Begins the next attempt without the pool: on the silo that the work needs, else on this one, as soon as no other of its kind runs there.</summary>
    private async Task StartAsync()
    {
        if (_isStarting)
            return;
        _isStarting = true;
        var silo = Needs.OnSilo ?? _services.Silo;
        var left = State.Course.LeaseId;
        while (
            !_isGone
            && !State.Course.IsEnded
            && (State.Course.LeaseId is "" || State.Course.LeaseId == left)
        )
        {
            try
            {
                await GrainFactory
                    .GetGrain<ISiloWorkGrain>(silo)
                    .StartAsync(
                        Key,
                        [$"{silo}/{Needs.Accelerator}:0"],
                        $"attempt-{State.Course.Attempt + 1}",
                        CancellationToken.None
                    );
            }
            catch (Exception error)
            {
                LogWaits(_services.Logger, error, Key, silo);
                await Task.Delay(StartPeriod, _services.Time, CancellationToken.None);
            }
        }
        _isStarting = false;
    }

    private void RequireExisting()
    {
        if (!Exists)
            throw new NotFoundException(
                $"{(_owner == "work" ? "Task" : "Job")} '{Id}' was not found."
            );
        RequireCaller();
    }

    private CatalogChange Publish() => CatalogChange.Upsert(Row());

    private void Tell()
    {
        var changed = _changed;
        _changed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        changed.TrySetResult();
    }

    private static AttemptEnd Lost(int attempt, string reason) =>
        new()
        {
            Attempt = attempt,
            Outcome = AttemptOutcome.LeaseLost,
            Error = reason,
        };

    [LoggerMessage(LogLevel.Debug, "{Work} can't start on {Silo} yet")]
    private static partial void LogWaits(
        ILogger logger,
        Exception error,
        WorkKey work,
        string silo
    );

    [LoggerMessage(LogLevel.Information, "{Work} is {Phase}. {Error}")]
    private static partial void LogEnded(
        ILogger logger,
        WorkKey work,
        WorkPhase phase,
        string error
    );
}
