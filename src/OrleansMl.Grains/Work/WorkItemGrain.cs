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
using OrleansMl.Services.Work.Shards;

namespace OrleansMl.Grains.Work;

/// <summary>Base class that manages a task of any kind from submission to result.</summary>
/// <remarks>
/// Each transition is persisted before its side effects run. Writes are fenced by the attempt number, so a superseded attempt is
/// rejected. After a silo failure, the next attempt resumes from the last checkpoint. The task awaits the pool, never the reverse.
/// </remarks>
internal abstract partial class WorkItemGrain<TState, TSnapshot> : Grain, IWorkItem, IRemindable
    where TState : class, IWorkState<TState>, new()
    where TSnapshot : class
{
    private const string ExpiryReminder = "expiry";
    private static readonly TimeSpan ExpiryPeriod = TimeSpan.FromHours(1);
    private readonly DurableState<TState> _state;
    private readonly CatalogPublisher _catalog;
    private readonly WorkItemServices _services;
    private readonly WorkItemNames _names;
    private TaskCompletionSource _changed = new();
    private DateTimeOffset _writtenAt;

    // The last committed state, while its successor is being written. Long polls interleave with the write.
    private TState? _committed;

    protected WorkItemGrain(
        IPersistentState<TState> state,
        WorkItemServices services,
        WorkItemNames names
    )
    {
        _state = new DurableState<TState>(state, GrainContext, services.Logger, DisconnectWaiters);
        _catalog = new CatalogPublisher(this, services.Catalog, services.Logger);
        _services = services;
        _names = names;
    }

    protected string Id => this.GetPrimaryKeyString();

    protected string Owner => $"{_names.OwnerPrefix}/{Id}";

    protected WorkKey Key => new(GrainTypeNames.WithoutPrefix(this.GetGrainId().Type), Id);

    protected TState State => _committed ?? _state.Current;

    protected bool Exists => State.Course.SubmittedAt != default;

    protected DateTimeOffset Now => _services.Time.GetUtcNow();

    protected WorkItemServices Services => _services;

    protected IArtifactReferences References => _services.References;

    protected IWorkPool Pool => GrainFactory.GetGrain<IWorkPool>(ITrainingPoolGrain.Key);

    /// <summary>The latest reported progress, which may not be persisted yet.</summary>
    protected WorkProgress? Progress { get; private set; }

    /// <summary>Incremented on every change, including unpersisted progress.</summary>
    protected long Revision { get; set; }

    /// <summary>How often routine progress is persisted. Watchers see it immediately; unwritten progress is lost if the silo fails.</summary>
    protected virtual TimeSpan ProgressWritePeriod => TimeSpan.FromSeconds(5);

    /// <summary>The phase after a successful attempt: Registering if the subclass still has to publish the result.</summary>
    protected virtual WorkPhase PhaseAfterSuccess => WorkPhase.Succeeded;

    /// <summary>The latest write of the catalog row. Never fails.</summary>
    protected Task RowWritten { get; private set; } = Task.CompletedTask;

    /// <summary>
    /// Whether a transition continues while its catalog row is being written, so that a slot never waits for the row. The subclass
    /// must then await <see cref="RowWritten"/> before it returns a snapshot, so that lists agree with what a caller has seen.
    /// </summary>
    protected virtual bool WritesRowInBackground => false;

    /// <summary>Whether <see cref="ReleaseInputsAsync"/> has anything to release when the task ends.</summary>
    protected virtual bool HasInputs => true;

    /// <summary>Maximum queued tasks of this type.</summary>
    protected abstract int QueueLimit { get; }

    protected abstract WorkLimits Limits { get; }

    /// <summary>Returns how long the task is retained after it ends, or null to retain it permanently.</summary>
    protected abstract TimeSpan? KeepFor(TState state);

    protected abstract PooledWork Needs { get; }

    protected abstract TSnapshot Snapshot();

    /// <summary>Returns the snapshot, optionally extended with information from other grains.</summary>
    protected virtual Task<TSnapshot> DescribeAsync(CancellationToken cancellationToken) =>
        Task.FromResult(Snapshot());

    protected abstract CatalogEntry Row();

    /// <summary>Runs before an attempt is persisted, and returns the step from which it resumes. Must be idempotent.</summary>
    protected virtual Task<long> PrepareAttemptAsync(
        int attempt,
        CancellationToken cancellationToken
    ) => Task.FromResult(0L);

    protected abstract WorkStart Start(IReadOnlyList<string> slots);

    /// <summary>Returns the state with an attempt's report applied, or null if the report conflicts with another attempt's.</summary>
    protected abstract Task<TState?> TakeAsync(WorkReport report);

    /// <summary>Returns the state with the result applied.</summary>
    protected abstract Task<TState> ApplyResultAsync(string result);

    /// <summary>Writes whatever must be durable before the task's end is. Must be idempotent.</summary>
    protected virtual Task PrepareEndAsync(WorkStateMachine stateMachine) => Task.CompletedTask;

    /// <summary>Protects the task's inputs from deletion. Must be idempotent.</summary>
    protected virtual Task HoldAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Releases the task's inputs once it has ended.</summary>
    protected virtual Task ReleaseInputsAsync() => Task.CompletedTask;

    /// <summary>Throws if the caller may access the task but not resume it.</summary>
    protected virtual Task AuthorizeResumeAsync(CancellationToken cancellationToken) =>
        Task.CompletedTask;

    /// <summary>Returns the state with which the caller resumes the task.</summary>
    protected virtual TState Resumed() => State;

    /// <summary>Throws if the caller may not access the task.</summary>
    protected virtual void RequireCaller() { }

    /// <summary>Returns the state to keep after the retention period, or null to delete the task.</summary>
    protected virtual TState? Expire() => null;

    public override async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        Revision = State.Revision;
        if (Exists)
            await PublishRowAsync();
    }

    public override Task OnDeactivateAsync(
        DeactivationReason reason,
        CancellationToken cancellationToken
    )
    {
        DisconnectWaiters();
        return RowWritten.WaitAsync(cancellationToken);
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
        // Long poll: on timeout, return the unchanged snapshot.
        if (Exists && Revision == seen && !State.Course.IsEnded)
            await _services.Polls.WaitAsync(_changed.Task, LongPoll.Longest, cancellationToken);
        return await GetAsync(cancellationToken);
    }

    public async Task<TSnapshot> CancelAsync(CancellationToken cancellationToken)
    {
        RequireExisting();
        var stateMachine = State.Course.Cancel(Now);
        if (stateMachine != State.Course)
            await CommitAsync(State, stateMachine);

        await DequeueIfCancelledAsync();
        return await DescribeAsync(cancellationToken);
    }

    public async Task<TSnapshot> ResumeAsync(CancellationToken cancellationToken)
    {
        RequireExisting();
        if (State.Course.Phase is not (WorkPhase.Failed or WorkPhase.Cancelled))
            throw new ConflictException(
                $"{_names.Noun} '{Id}' {PhaseText.WithVerb(State.Course.Phase)}; only a failed or cancelled task can be resumed."
            );

        await AuthorizeResumeAsync(cancellationToken);

        // Enqueue first, so that a full queue leaves the task unchanged. If the write then fails, the pool drops the task at its first lease.
        await HoldAsync(cancellationToken);
        try
        {
            await Pool.EnqueueAsync(Needs, QueueLimit, cancellationToken);
        }
        catch (OverloadedException)
        {
            await ReleaseInputsAsync();
            throw;
        }

        await CommitAsync(Resumed(), State.Course.Resume());
        return await DescribeAsync(cancellationToken);
    }

    public async Task<WorkStart?> BeginAsync(
        IReadOnlyList<string> slots,
        string leaseId,
        CancellationToken cancellationToken
    )
    {
        if (!Exists)
            return null;

        // The same lease means that the pool is retrying this call; a different one supersedes the running attempt.
        if (State.Course is { Phase: WorkPhase.Running } running && running.LeaseId != leaseId)
        {
            var end = new AttemptEnd
            {
                Attempt = running.Attempt,
                Outcome = AttemptOutcome.LeaseLost,
                Error = "superseded by a newer lease",
            };
            await CommitAsync(State, running.Close(end, Limits, Now));
        }

        if (State.Course is { Phase: WorkPhase.Queued } queued)
        {
            var fromStep = await PrepareAttemptAsync(queued.Attempt + 1, cancellationToken);
            await CommitAsync(State, queued.Begin(slots[0], leaseId, fromStep, Limits, Now));
        }

        return State.Course.Phase is WorkPhase.Running ? Start(slots) : null;
    }

    public async Task<AttemptDirective> ReportAsync(
        WorkReport report,
        CancellationToken cancellationToken
    )
    {
        if (State.Course.RejectIfStale(report.Attempt) is { } directive)
            return directive;

        if (report.File is { } file)
            await References.AddAsync(Owner, [file.Artifact], cancellationToken);
        if (report.Changes is { Files.Count: > 0 } changes)
            await References.AddAsync(
                Owner,
                [.. changes.Files.Select(each => each.Artifact).Distinct()],
                cancellationToken
            );
        if (await TakeAsync(report) is not { } next)
            return AttemptDirective.Stale;

        if (report.Progress is { } progress)
            Progress = progress;
        if (next != State || Now - _writtenAt >= ProgressWritePeriod)
            await CommitAsync(next, next.Course);
        else
            NotifyChanged();
        return State.Course.Directive;
    }

    public async Task<AttemptDirective> CompleteAsync(
        int attempt,
        string result,
        CancellationToken cancellationToken
    )
    {
        if (
            State.Course is { Phase: WorkPhase.Registering or WorkPhase.Succeeded } done
            && done.Attempt == attempt
        )
            return AttemptDirective.Continue;
        if (State.Course.RejectIfStale(attempt) is { } directive)
            return directive;

        var lease = State.Course.LeaseId;
        var next = await ApplyResultAsync(result);
        await CommitAsync(next, next.Course.Complete(PhaseAfterSuccess, Now));
        await EndLeaseAsync(attempt, lease);
        return AttemptDirective.Continue;
    }

    public async Task EndAttemptAsync(AttemptEnd end, CancellationToken cancellationToken)
    {
        if (end.Outcome is AttemptOutcome.Running or AttemptOutcome.Succeeded)
            throw new InvalidInputException(
                $"{_names.Noun} '{Id}': EndAttemptAsync records only attempts that ended unsuccessfully, but was called with the outcome '{end.Outcome}'."
            );

        var stateMachine = State.Course;
        if (stateMachine.Phase is not WorkPhase.Running || stateMachine.Attempt != end.Attempt)
            return;

        await CommitAsync(State, stateMachine.Close(end, Limits, Now));
        await EndLeaseAsync(end.Attempt, stateMachine.LeaseId);
    }

    public virtual async Task<WorkStatus?> RepairAsync(CancellationToken cancellationToken)
    {
        // Also removes an orphaned row, left if a submission was rejected and the silo failed during cleanup.
        await PublishRowAsync();
        return Exists ? new WorkStatus(State.Course.Phase, State.Course.Attempt, Needs) : null;
    }

    public async Task ReceiveReminder(string reminderName, TickStatus status)
    {
        if (Exists && State.Course.IsEnded)
        {
            if (State.ExpiresAt > Now || await IsPinnedAsync())
                return;
            if (HoldsOnlyCopy)
            {
                await ExpireToTrashAsync();
                return;
            }

            await DequeueIfCancelledAsync();
            await ShardCache.ClearAsync(References, Owner, CancellationToken.None);
            await References.ReleaseAsync(Owner, CancellationToken.None);
            await ReleaseInputsAsync();
            if (Expire() is { } retained)
                await CommitAsync(retained, retained.Course);
            else
                await ForgetAsync();
        }

        if (await this.GetReminder(ExpiryReminder) is { } reminder)
            await this.UnregisterReminder(reminder);
    }

    /// <summary>
    /// Publishes and enqueues a submitted task. Idempotent. The catalog row is written first, so that the pool's reconciliation finds
    /// the task even if this silo fails.
    /// </summary>
    /// <exception cref="OverloadedException">The queue is full; the task has been removed.</exception>
    protected async Task PublishAndEnqueueAsync(CancellationToken cancellationToken)
    {
        if (State.Course.Phase is not WorkPhase.Queued)
            return;

        await RowWritten;
        if (!_catalog.IsCurrent)
            await _services.Catalog.UpsertAsync(Row(), cancellationToken);
        try
        {
            await Pool.EnqueueAsync(Needs, QueueLimit, cancellationToken);
        }
        catch (OverloadedException) when (State.Course.Attempt == 0)
        {
            await References.ReleaseAsync(Owner, cancellationToken);
            await ReleaseInputsAsync();
            await ForgetAsync();
            throw;
        }
    }

    /// <summary>Persists the state, updates the catalog and notifies waiters. Schedules expiry if the task has just ended.</summary>
    protected virtual async Task CommitAsync(TState next, WorkStateMachine stateMachine)
    {
        // Computed before the reminder is registered, so that the task has expired at the reminder's first tick.
        var expiresAt = stateMachine.IsEnded ? State.ExpiresAt ?? Now + KeepFor(next) : null;
        var isEnding = stateMachine.IsEnded && !State.Course.IsEnded;
        if (isEnding)
            await Task.WhenAll(ScheduleExpiryAsync(next), PrepareEndAsync(stateMachine));

        await WriteAsync(next.With(stateMachine, Revision + 1, Progress, expiresAt));

        var published = PublishRowAsync();
        if (!WritesRowInBackground)
            await published;
        NotifyChanged();

        if (!isEnding)
            return;
        LogEnded(_services.Logger, Key, stateMachine.Phase, stateMachine.Error ?? "");
        if (HasInputs)
            await TryReleaseInputsAsync();
    }

    /// <summary>Releases the task's inputs, and only logs a failure.</summary>
    protected Task TryReleaseInputsAsync() => _services.TryAsync(ReleaseInputsAsync(), Key);

    /// <summary>Publishes a change to waiting callers.</summary>
    protected virtual void NotifyChanged()
    {
        Revision++;
        WakeWaiters();
    }

    /// <summary>Ends waiting calls, because an activation cannot end while calls are in progress.</summary>
    protected virtual void DisconnectWaiters() => WakeWaiters();

    protected virtual async Task ForgetAsync()
    {
        await RowWritten;
        await _services.Catalog.RemoveAsync(_names.CatalogKind, Id, CancellationToken.None);
        await _state.ClearAsync();
    }

    /// <summary>Returns the reason why no slot can take the task; null if it is not queued or only waits for a slot to become free.</summary>
    protected async Task<string?> GetWaitingReasonAsync(CancellationToken cancellationToken) =>
        State.Course.Phase is WorkPhase.Queued
            ? await _services.Pool.GetWaitingReasonAsync(Key, cancellationToken)
            : null;

    /// <summary>Throws unless the task exists and the caller may access it.</summary>
    protected void RequireExisting()
    {
        if (!Exists)
            throw new NotFoundException($"{_names.Noun} '{Id}' was not found.");
        RequireCaller();
    }

    /// <summary>Removes a cancelled task from the pool. Safe to repeat.</summary>
    private async Task DequeueIfCancelledAsync()
    {
        // A failure must reach the caller, who retries: a queued task that no slot matches would otherwise keep its place and its quota.
        if (State.Course.Phase is WorkPhase.Cancelled)
            await Pool.RemoveAsync(Key, CancellationToken.None);

        // Best effort is enough here, because a running attempt also stops at its next report.
        if (State.Course is { Phase: WorkPhase.Running, CancelRequested: true })
            await _services.TryAsync(Pool.RemoveAsync(Key, CancellationToken.None), Key);
    }

    /// <summary>Frees the attempt's slots. If this fails, the pool catches up from the slot's next report or by reconciliation.</summary>
    private Task EndLeaseAsync(int attempt, string leaseId)
    {
        var requeue = State.Course.Phase is WorkPhase.Queued;
        var needs = Needs with { AvoidedSlots = AcceleratorAttempts.SlotsOf(State.Course) };
        return _services.TryAsync(
            Pool.EndLeaseAsync(needs, attempt, leaseId, requeue, CancellationToken.None),
            Key
        );
    }

    /// <summary>Runs before the end is persisted, so that no ended task is left without a reminder.</summary>
    private Task ScheduleExpiryAsync(TState next) =>
        KeepFor(next) is { } retention
            ? this.RegisterOrUpdateReminder(ExpiryReminder, retention, ExpiryPeriod)
            : Task.CompletedTask;

    private async Task WriteAsync(TState next)
    {
        _committed = State;
        try
        {
            await _state.CommitAsync(next);
            _writtenAt = Now;
        }
        finally
        {
            _committed = null;
        }
    }

    /// <summary>Writes the catalog row after the previous one, which could otherwise be retried and overwrite it.</summary>
    private Task PublishRowAsync()
    {
        RowWritten = _services.TryAsync(PublishAfterAsync(RowWritten), Key);
        return RowWritten;

        async Task PublishAfterAsync(Task previous)
        {
            await previous;
            await _catalog.PublishAsync(BuildCatalogChange);
        }
    }

    private CatalogChange BuildCatalogChange() =>
        new(_names.CatalogKind, Id, Exists ? Row() : null);

    private void WakeWaiters()
    {
        var changed = _changed;
        _changed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        changed.TrySetResult();
    }

    [LoggerMessage(LogLevel.Information, "{Work} is {Phase}. {Error}")]
    private static partial void LogEnded(
        ILogger logger,
        WorkKey work,
        WorkPhase phase,
        string error
    );
}
