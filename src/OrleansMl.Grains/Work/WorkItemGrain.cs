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

    // How often routine progress is persisted. Watchers see it immediately; unwritten progress is lost if the silo fails.
    private static readonly TimeSpan ProgressWritePeriod = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan StartRetryDelay = TimeSpan.FromSeconds(1);
    private readonly DurableState<TState> _state;
    private readonly CatalogPublisher _catalog;
    private readonly WorkItemServices _services;
    private readonly string _ownerPrefix;
    private TaskCompletionSource _changed = new();
    private bool _isStarting;
    private bool _isDeactivating;
    private DateTimeOffset _writtenAt;

    /// <param name="state">The persistent state.</param>
    /// <param name="services">Services shared by all task grains on this silo.</param>
    /// <param name="owner">The prefix of the owner name under which the task references artifacts and datasets.</param>
    protected WorkItemGrain(IPersistentState<TState> state, WorkItemServices services, string owner)
    {
        _state = new DurableState<TState>(state, GrainContext, services.Logger, NotifyWaiters);
        _catalog = new CatalogPublisher(this, services.Catalog, services.Logger);
        (_services, _ownerPrefix) = (services, owner);
    }

    protected string Id => this.GetPrimaryKeyString();

    protected string Owner => $"{_ownerPrefix}/{Id}";

    protected WorkKey Key => new(this.GetGrainId().Type.ToString()!, Id);

    protected TState State => _state.Current;

    protected bool Exists => State.Course.SubmittedAt != default;

    protected DateTimeOffset Now => _services.Time.GetUtcNow();

    protected IArtifactReferences References => _services.References;

    protected IWorkPool Pool => GrainFactory.GetGrain<IWorkPool>(ITrainingPoolGrain.Key);

    /// <summary>Maximum queued tasks of this type.</summary>
    protected abstract int QueueLimit { get; }

    protected abstract WorkLimits Limits { get; }

    /// <summary>Returns how long the task is retained after it ends.</summary>
    protected abstract TimeSpan KeepFor(TState state);

    protected abstract PooledWork Needs { get; }

    protected abstract TSnapshot Snapshot();

    /// <summary>Returns the snapshot, optionally extended with information from other grains.</summary>
    protected virtual Task<TSnapshot> DescribeAsync(CancellationToken cancellationToken) =>
        Task.FromResult(Snapshot());

    protected abstract CatalogEntry Row();

    protected abstract WorkStart Start(IReadOnlyList<string> slots);

    /// <summary>Returns the state with an attempt's report applied, or null if the report conflicts with another attempt's.</summary>
    protected abstract Task<TState?> TakeAsync(WorkReport report);

    /// <summary>Returns the state with the result applied.</summary>
    protected abstract Task<TState> ApplyResultAsync(string result);

    /// <summary>Protects the task's inputs from deletion. Must be idempotent.</summary>
    protected virtual Task HoldAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Releases the task's inputs once it has ended.</summary>
    protected virtual Task ReleaseInputsAsync() => Task.CompletedTask;

    /// <summary>Throws if the caller may not access the task.</summary>
    protected virtual void RequireCaller() { }

    /// <summary>Returns the state to keep after the retention period, or null to delete the task.</summary>
    protected virtual TState? Expire() => null;

    public override async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        if (!Exists)
            return;

        await _catalog.PublishAsync(BuildCatalogChange);
        // Without the pool, nothing else restarts a task whose silo failed.
        if (
            State.Course.Phase is WorkPhase.Queued or WorkPhase.Running
            && !await _services.HasPoolAsync(cancellationToken)
        )
            _ = StartWithoutPoolAsync();
    }

    public override Task OnDeactivateAsync(
        DeactivationReason reason,
        CancellationToken cancellationToken
    )
    {
        _isDeactivating = true;
        NotifyWaiters();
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
        // Long poll: on timeout, return the unchanged snapshot.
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
            course = course.Close(
                LeaseLostEnd(course.Attempt, "superseded by a newer lease"),
                Limits,
                Now
            );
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
        if (State.Course.RejectIfStale(report.Attempt) is { } directive)
            return directive;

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
            UnwrittenChanges++;
            NotifyWaiters();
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
        if (State.Course.RejectIfStale(attempt) is { } directive)
            return directive;

        var lease = State.Course.LeaseId;
        var next = await ApplyResultAsync(result);
        await CommitAsync(next, next.Course.Complete(WorkPhase.Succeeded, Now));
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
            // An orphaned catalogue row: the submission was rejected and the silo failed during cleanup.
            var row = Row();
            await _services.Catalog.RemoveAsync(row.Kind, row.Key, cancellationToken);
            return null;
        }

        await _catalog.PublishAsync(BuildCatalogChange);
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
            await ReleaseInputsAsync();
            if (Expire() is { } retained)
                await CommitAsync(retained, retained.Course);
            else
                await ForgetAsync();
        }

        if (await this.GetReminder(ExpiryReminder) is { } reminder)
            await this.UnregisterReminder(reminder);
    }

    /// <summary>The latest reported progress, which may not be persisted yet.</summary>
    protected WorkProgress? Progress { get; private set; }

    /// <summary>Incremented on every change, including unpersisted progress.</summary>
    protected long Revision => State.Revision + UnwrittenChanges;

    private long UnwrittenChanges { get; set; }

    /// <summary>
    /// Publishes and enqueues a submitted task. Idempotent. The catalogue row is written first, so that the pool's reconciliation finds
    /// the task even if this silo fails.
    /// </summary>
    /// <exception cref="OverloadedException">The queue is full; the task has been removed.</exception>
    protected async Task PublishAndEnqueueAsync(CancellationToken cancellationToken)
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
            await ReleaseInputsAsync();
            await ForgetAsync();
            throw;
        }
    }

    /// <summary>Persists the state, notifies long polls and updates the catalogue. Schedules expiry if the task has just ended.</summary>
    protected async Task CommitAsync(TState next, WorkStateMachine course)
    {
        var isEnding = course.IsEnded && !State.Course.IsEnded;
        if (isEnding)
            // Register the reminder before persisting the end, so that no ended task is left without one.
            await this.RegisterOrUpdateReminder(ExpiryReminder, KeepFor(next), ExpiryPeriod);

        await _state.CommitAsync(
            next.With(
                course,
                Revision + 1,
                Progress,
                course.IsEnded ? State.ExpiresAt ?? Now + KeepFor(next) : null
            )
        );

        (UnwrittenChanges, _writtenAt) = (0, Now);
        NotifyWaiters();
        await _catalog.PublishAsync(BuildCatalogChange);

        if (!isEnding)
            return;
        LogEnded(_services.Logger, Key, course.Phase, course.Error ?? "");
        await _services.TryAsync(ReleaseInputsAsync(), Key);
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
            _ = StartWithoutPoolAsync();
    }

    private async Task EndLeaseAsync(int attempt, string leaseId)
    {
        var requeue = State.Course.Phase is WorkPhase.Queued;
        if (await _services.HasPoolAsync(CancellationToken.None))
            await _services.TryAsync(
                Pool.EndLeaseAsync(Needs, attempt, leaseId, requeue, CancellationToken.None),
                Key
            );
        else if (requeue)
            _ = StartWithoutPoolAsync();
    }

    /// <summary>
    /// Starts the next attempt without the pool, on the required silo or else on this one. Retries until no other task of the same
    /// kind is running there.
    /// </summary>
    private async Task StartWithoutPoolAsync()
    {
        if (_isStarting)
            return;

        _isStarting = true;
        var silo = Needs.OnSilo ?? _services.Silo;
        var previousLeaseId = State.Course.LeaseId;

        while (
            !_isDeactivating
            && !State.Course.IsEnded
            && (State.Course.LeaseId is "" || State.Course.LeaseId == previousLeaseId)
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
                LogStartDeferred(_services.Logger, error, Key, silo);
                await Task.Delay(StartRetryDelay, _services.Time, CancellationToken.None);
            }
        }
        _isStarting = false;
    }

    private void RequireExisting()
    {
        if (!Exists)
            throw new NotFoundException(
                $"{(_ownerPrefix == "work" ? "Task" : "Job")} '{Id}' was not found."
            );
        RequireCaller();
    }

    private CatalogChange BuildCatalogChange() => CatalogChange.Upsert(Row());

    private void NotifyWaiters()
    {
        var changed = _changed;
        _changed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        changed.TrySetResult();
    }

    private static AttemptEnd LeaseLostEnd(int attempt, string reason) =>
        new()
        {
            Attempt = attempt,
            Outcome = AttemptOutcome.LeaseLost,
            Error = reason,
        };

    [LoggerMessage(LogLevel.Debug, "{Work} can't start on {Silo} yet")]
    private static partial void LogStartDeferred(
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
