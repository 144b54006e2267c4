using System.Runtime.CompilerServices;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training;
using OrleansMl.Core.Trust;
using OrleansMl.Core.Work;
using OrleansMl.Grains.Operations;
using OrleansMl.Grains.Work;
using OrleansMl.Services.Operations;

namespace OrleansMl.Grains.Training;

/// <summary>Manages a training run from submission to its registered model version.</summary>
/// <remarks>
/// Each transition is persisted before its side effects run, and every side effect is idempotent. If a silo fails midway, the
/// next call, the next activation or the pool's reconciliation finishes the transition. To avoid deadlocks, the run only awaits
/// grains that never await a run (pool, model, dataset). Calls to slots are not awaited, because their workers call back here.
/// </remarks>
[GrainType("training-run")]
internal sealed partial class TrainingRunGrain(
    [PersistentState("training-run", GrainStorageNames.Default)]
        IPersistentState<TrainingRunState> storage,
    ICatalog catalog,
    IArtifactReferences references,
    ITrainingMetricsStore metrics,
    IClusterUpgrade upgrade,
    IOptions<TrainingRunOptions> options,
    TimeProvider time,
    IHostApplicationLifetime lifetime,
    IGrainContext context,
    ILogger<TrainingRunGrain> logger
) : Grain, ITrainingRunGrain, ITrainingRunRepair
{
    // How often watchers of a queued run receive its queue position.
    private static readonly TimeSpan PositionPeriod = TimeSpan.FromSeconds(2);
    private readonly CatalogPublisher _catalog = new(context, catalog, logger);
    private readonly TrainingRunOptions _options = options.Value;
    private readonly RunWatchers _watchers = new(
        options.Value.WatcherLimit,
        options.Value.WatchBuffer
    );
    private DurableState<TrainingRunState>? _state;
    private TrainingProgress? _progress;
    private double _elapsedSeconds;
    private DateTimeOffset _progressWrittenAt;
    private int? _position;
    private IGrainTimer? _positionTimer;
    private IGrainTimer? _registerTimer;

    // An activation cannot end while calls are in progress, so watch streams are closed first.
    private DurableState<TrainingRunState> State =>
        _state ??= new DurableState<TrainingRunState>(storage, context, logger, DisconnectWatchers);

    private TrainingRunId Id => new(this.GetPrimaryKeyString());

    private string Owner => $"run/{this.GetPrimaryKeyString()}";

    private ITrainingPoolGrain Pool =>
        GrainFactory.GetGrain<ITrainingPoolGrain>(ITrainingPoolGrain.Key);

    public override async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        var state = State.Current;
        if (state.Spec is null)
            return;

        _progress = state.Progress;
        _elapsedSeconds = state.TrainingSeconds;
        _progressWrittenAt = time.GetUtcNow();
        _watchers.ResumeFrom(state.Sequence);
        await _catalog.PublishAsync(BuildCatalogChange);

        if (state.Phase is TrainingRunPhase.Registering)
            ScheduleRegistration(TimeSpan.Zero);
        else if (state.Course.IsEnded)
            await ReleaseDatasetAsync();
    }

    public override Task OnDeactivateAsync(
        DeactivationReason reason,
        CancellationToken cancellationToken
    )
    {
        DisconnectWatchers();
        return Task.CompletedTask;
    }

    public async Task<TrainingRunSnapshot> SubmitAsync(
        TrainingRunSpec spec,
        CancellationToken cancellationToken
    )
    {
        if (State.Current.Spec is { } existing)
        {
            if (!RunSpecs.AreSame(existing, spec))
                throw new ConflictException(
                    $"Run '{Id}' already exists with a different spec; choose another id for a new run."
                );
            if (State.Current.Phase is TrainingRunPhase.Queued)
                await EnqueueAsync(cancellationToken);
            return await GetSnapshotAsync(cancellationToken);
        }

        RunSpecs.Check(this.GetPrimaryKeyString(), spec, _options.MaxConfigLength);
        if (await Dataset(spec).GetVersionAsync(spec.Dataset.Version, cancellationToken) is null)
            throw DatasetNotFound(spec);

        await CommitAsync(
            new TrainingRunState
            {
                Spec = spec,
                Phase = TrainingRunPhase.Queued,
                SubmittedAt = time.GetUtcNow(),
            }
        );

        try
        {
            await EnqueueAsync(cancellationToken);
        }
        catch (Exception error) when (error is OverloadedException or NotFoundException)
        {
            // The submission was rejected: remove every trace of it.
            await Dataset(spec).ReleaseAsync(Owner, cancellationToken);
            await catalog.RemoveAsync(CatalogKinds.TrainingRun, Id.Value, cancellationToken);
            await State.ClearAsync();
            throw;
        }

        LogSubmitted(Id, spec.Dataset, spec.Accelerator);
        return await GetSnapshotAsync(cancellationToken);
    }

    public async Task<TrainingRunSnapshot?> GetAsync(CancellationToken cancellationToken)
    {
        if (State.Current.Spec is null)
            return null;
        _ = GetAuthorizedSpec();
        return await GetSnapshotAsync(cancellationToken);
    }

    public async IAsyncEnumerable<TrainingEvent> WatchAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        _ = GetAuthorizedSpec();

        var channel = _watchers.Add();
        await using var stopping = lifetime.ApplicationStopping.Register(() =>
            channel.Writer.TryComplete(RunMovedError())
        );
        try
        {
            StartPositionUpdates();
            var run = await GetSnapshotAsync(cancellationToken);
            yield return new TrainingEvent { Sequence = _watchers.Sequence, Run = run };
            if (WorkStateMachine.HasEnded((WorkPhase)run.Phase))
                yield break;

            await foreach (var next in channel.Reader.ReadAllAsync(cancellationToken))
                yield return next;
        }
        finally
        {
            _watchers.Remove(channel);
        }
    }

    public async Task<TrainingRunSnapshot> CancelAsync(CancellationToken cancellationToken)
    {
        _ = GetAuthorizedSpec();
        var state = State.Current;

        // Cancel leaves ended runs unchanged, and also registering runs, whose training is already complete.
        var course = state.Course.Cancel(time.GetUtcNow());
        if (course != state.Course)
            await CommitAsync(state with { Course = course });

        if (course.IsEnded && state.Phase is TrainingRunPhase.Queued)
        {
            await OnEndedAsync();
            await Pool.RemoveAsync(Id, cancellationToken);
        }
        else if (course.CancelRequested && state.Attempts is [.., var attempt])
            _ = StopSlotAsync(attempt.Slot, attempt.Number);

        return await GetSnapshotAsync(cancellationToken);
    }

    public async Task<TrainingRunSnapshot> ResumeAsync(CancellationToken cancellationToken)
    {
        var spec = GetAuthorizedSpec();
        var state = State.Current;
        if (state.Phase is not (TrainingRunPhase.Failed or TrainingRunPhase.Cancelled))
            throw new ConflictException(
                $"Run '{Id}' is {state.Phase}; only a failed or cancelled run can be resumed."
            );

        await HoldDatasetAsync(spec, cancellationToken);
        await CommitAsync(state with { Course = state.Course.Resume() });
        try
        {
            await EnqueueAsync(cancellationToken);
        }
        catch (OverloadedException)
        {
            await CommitAsync(state);
            await ReleaseDatasetAsync();
            throw;
        }

        return await GetSnapshotAsync(cancellationToken);
    }

    public async Task<RunStanding?> RepairAsync(CancellationToken cancellationToken)
    {
        if (State.Current.Spec is not { } spec)
        {
            // An orphaned catalogue row: the submission was rejected and the silo failed during cleanup.
            await catalog.RemoveAsync(CatalogKinds.TrainingRun, Id.Value, cancellationToken);
            return null;
        }

        if (State.Current.Phase is TrainingRunPhase.Registering)
            await RegisterAsync(cancellationToken);
        if (State.Current.Phase is TrainingRunPhase.Queued)
            await HoldDatasetAsync(spec, cancellationToken);

        await _catalog.PublishAsync(BuildCatalogChange);
        return new RunStanding
        {
            Phase = State.Current.Phase,
            Attempt = State.Current.Attempt,
            Accelerator = spec.Accelerator,
            RequiredLabels = spec.RequiredLabels,
            Owner = spec.SubmittedBy,
            Priority = spec.Priority,
        };
    }

    /// <summary>
    /// Publishes a queued run, pins its inputs and enqueues it. Idempotent. The catalogue row is written first, so that the pool's
    /// reconciliation finds the run even if this silo fails.
    /// </summary>
    private async Task EnqueueAsync(CancellationToken cancellationToken)
    {
        var spec = State.Current.Spec!;
        await catalog.UpsertAsync(BuildCatalogChange().Row!, cancellationToken);
        await HoldDatasetAsync(spec, cancellationToken);

        // The warm-start version may be deleted while the run is queued, but every attempt needs its files.
        if (spec.Start is { } start)
            await references.AddAsync(Owner, [start.Onnx, start.Weights], cancellationToken);

        if (await upgrade.KnowsAsync(IClusterUpgrade.Since010, cancellationToken))
            await GrainFactory
                .GetGrain<IWorkPool>(ITrainingPoolGrain.Key)
                .EnqueueAsync(
                    new PooledWork
                    {
                        Work = WorkKey.Of(Id),
                        Accelerator = spec.Accelerator,
                        RequiredLabels = spec.RequiredLabels,
                        Owner = spec.SubmittedBy,
                        Priority = spec.Priority,
                    },
                    null,
                    cancellationToken
                );
        else
            await Pool.EnqueueAsync(Id, spec.Accelerator, spec.RequiredLabels, cancellationToken);
    }

    private async Task HoldDatasetAsync(
        TrainingRunSpec spec,
        CancellationToken cancellationToken
    ) =>
        await Dataset(spec)
            .HoldAsync(
                new DatasetHold { Holder = Owner, Version = spec.Dataset.Version },
                cancellationToken
            );

    /// <summary>Releases the hold on the dataset version. If this fails, the next activation retries.</summary>
    private async Task ReleaseDatasetAsync()
    {
        try
        {
            await Dataset(State.Current.Spec!).ReleaseAsync(Owner, CancellationToken.None);
        }
        catch (Exception error)
        {
            LogReleaseFailed(error, Id);
        }
    }

    private async Task EndAsync(TrainingRunState state, WorkPhase phase, string? error)
    {
        await CommitAsync(
            state with
            {
                Course = state.Course.End(phase, error, time.GetUtcNow()),
                Result = null,
            }
        );
        await OnEndedAsync();
    }

    private Task OnEndedAsync()
    {
        var state = State.Current;
        GrainTelemetry.RunsEnded.Add(1, GrainTelemetry.Tag("phase", state.Phase));
        LogEnded(Id, state.Phase, state.Error ?? "");
        return ReleaseDatasetAsync();
    }

    /// <summary>Persists the state, then publishes it to the catalogue and to watchers. Closes watch streams if the run has ended.</summary>
    private async Task CommitAsync(TrainingRunState next)
    {
        var ended = next.Course.IsEnded;
        await State.CommitAsync(
            next with
            {
                Progress = _progress,
                TrainingSeconds = ended ? next.TrainingSeconds : _elapsedSeconds,
                Sequence = _watchers.Sequence + 1,
            }
        );
        _progressWrittenAt = time.GetUtcNow();

        await _catalog.PublishAsync(BuildCatalogChange);
        _watchers.Publish(Snapshot, []);
        if (ended)
            _watchers.Complete(null);
    }

    private async Task<TrainingRunSnapshot> GetSnapshotAsync(CancellationToken cancellationToken)
    {
        _position =
            State.Current.Phase is TrainingRunPhase.Queued
                ? await Pool.GetPositionAsync(Id, cancellationToken)
                : null;
        return Snapshot();
    }

    private TrainingRunSnapshot Snapshot()
    {
        var state = State.Current;
        return new TrainingRunSnapshot
        {
            Id = Id,
            Spec = state.Spec!,
            Phase = state.Phase,
            Attempt = state.Attempt,
            QueuePosition = state.Phase is TrainingRunPhase.Queued ? _position : null,
            Progress = _progress,
            Attempts = state.Attempts,
            Checkpoints = [.. state.Checkpoints.Select(kept => kept.Reference)],
            Evaluations = state.Evaluations,
            Version = state.Version,
            Promotion = state.Promotion,
            Error = state.Error,
            SubmittedAt = state.SubmittedAt,
            StartedAt = state.StartedAt,
            EndedAt = state.EndedAt,
            TrainingSeconds = state.Course.IsEnded ? state.TrainingSeconds : _elapsedSeconds,
            Weights = state.Weights,
            CancelRequested = state.CancelRequested,
            Notes = state.Notes,
            Warnings = state.Warnings,
        };
    }

    private CatalogChange BuildCatalogChange() => CatalogChange.Upsert(RunRows.Of(Snapshot()));

    private void StartPositionUpdates()
    {
        if (State.Current.Phase is TrainingRunPhase.Queued)
            _positionTimer ??= this.RegisterGrainTimer(
                PublishPositionAsync,
                new GrainTimerCreationOptions(PositionPeriod, PositionPeriod) { Interleave = true }
            );
    }

    private async Task PublishPositionAsync(CancellationToken cancellationToken)
    {
        if (!_watchers.Any || State.Current.Phase is not TrainingRunPhase.Queued)
        {
            _positionTimer?.Dispose();
            _positionTimer = null;
            return;
        }

        var position = await Pool.GetPositionAsync(Id, cancellationToken);
        if (position == _position || State.Current.Phase is not TrainingRunPhase.Queued)
            return;

        _position = position;
        _watchers.Publish(Snapshot, []);
    }

    private async Task StopSlotAsync(string slot, int attempt)
    {
        try
        {
            await GrainFactory
                .GetGrain<IComputeSlotGrain>(slot)
                .StopAsync(Id, attempt, CancellationToken.None);
        }
        catch (Exception error)
        {
            // Best effort: the attempt's next report receives Cancel, and if it never reports, its lease expires.
            LogStopFailed(error, Id, attempt, slot);
        }
    }

    private IDatasetGrain Dataset(TrainingRunSpec spec) =>
        GrainFactory.GetGrain<IDatasetGrain>(spec.Dataset.Name);

    private void DisconnectWatchers() => _watchers.Complete(RunMovedError());

    private UnavailableException RunMovedError() =>
        new($"Run '{this.GetPrimaryKeyString()}' is moving to another silo; watch it again.");

    /// <summary>Returns the spec after checking that the run exists and that the caller may access its model.</summary>
    private TrainingRunSpec GetAuthorizedSpec()
    {
        var spec =
            State.Current.Spec
            ?? throw new NotFoundException($"Run '{this.GetPrimaryKeyString()}' was not found.");
        ChangeNotes.RequireModel(spec.Model);
        return spec;
    }

    private static NotFoundException DatasetNotFound(TrainingRunSpec spec) =>
        new($"Dataset version {spec.Dataset} was not found; import it first.");
}
