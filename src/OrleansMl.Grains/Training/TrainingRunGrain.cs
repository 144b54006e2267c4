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

/// <summary>
/// A run from submission to its model version. Every step is written before it is acted on, and each act may be repeated:
/// what a dying silo leaves half done is gone on with by the next call, by this grain when it wakes, or by the pool's
/// reconciliation. The run awaits the pool, the model and the dataset, none of which ever waits for a run; slots are
/// called without being awaited, because their workers report here.
/// </summary>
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
    // How often watchers of a queued run hear its place.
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

    // An activation ends only when its last call has: watchers, who wait for events, are let go first.
    private DurableState<TrainingRunState> State =>
        _state ??= new DurableState<TrainingRunState>(storage, context, logger, LetWatchersGo);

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
        _watchers.GoOnFrom(state.Sequence);
        await _catalog.PublishAsync(Row);
        if (state.Phase is TrainingRunPhase.Registering)
            RegisterLater(TimeSpan.Zero);
        else if (state.Course.IsEnded)
            await ReleaseDatasetAsync();
    }

    public override Task OnDeactivateAsync(
        DeactivationReason reason,
        CancellationToken cancellationToken
    )
    {
        LetWatchersGo();
        return Task.CompletedTask;
    }

    public async Task<TrainingRunSnapshot> SubmitAsync(
        TrainingRunSpec spec,
        CancellationToken cancellationToken
    )
    {
        if (State.Current.Spec is { } there)
        {
            if (!RunSpecs.AreSame(there, spec))
                throw new ConflictException(
                    $"Run '{Id}' already exists with a different spec; choose another id for a new run."
                );
            if (State.Current.Phase is TrainingRunPhase.Queued)
                await PlaceAsync(cancellationToken);
            return await GetSnapshotAsync(cancellationToken);
        }
        RunSpecs.Check(this.GetPrimaryKeyString(), spec, _options.MaxConfigLength);
        if (await Dataset(spec).GetVersionAsync(spec.Dataset.Version, cancellationToken) is null)
            throw NoDataset(spec);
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
            await PlaceAsync(cancellationToken);
        }
        catch (Exception error) when (error is OverloadedException or NotFoundException)
        {
            // Refused: nothing of it stays.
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
        _ = SpecForCaller();
        return await GetSnapshotAsync(cancellationToken);
    }

    public async IAsyncEnumerable<TrainingEvent> WatchAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        _ = SpecForCaller();
        var channel = _watchers.Add();
        await using var stopping = lifetime.ApplicationStopping.Register(() =>
            channel.Writer.TryComplete(Moving())
        );
        try
        {
            StartTellingPosition();
            var run = await GetSnapshotAsync(cancellationToken);
            yield return new TrainingEvent { Sequence = _watchers.Sequence, Run = run };
            if (WorkCourse.HasEnded((WorkPhase)run.Phase))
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
        _ = SpecForCaller();
        var state = State.Current;
        // What has ended stays; a run that registers is past its training, and its version is as good as there.
        var course = state.Course.Cancel(time.GetUtcNow());
        if (course != state.Course)
            await CommitAsync(state with { Course = course });
        if (course.IsEnded && state.Phase is TrainingRunPhase.Queued)
        {
            await TellEndedAsync();
            await Pool.RemoveAsync(Id, cancellationToken);
        }
        else if (course.CancelRequested && state.Attempts is [.., var attempt])
            _ = StopSlotAsync(attempt.Slot, attempt.Number);
        return await GetSnapshotAsync(cancellationToken);
    }

    public async Task<TrainingRunSnapshot> ResumeAsync(CancellationToken cancellationToken)
    {
        var spec = SpecForCaller();
        var state = State.Current;
        if (state.Phase is not (TrainingRunPhase.Failed or TrainingRunPhase.Cancelled))
            throw new ConflictException(
                $"Run '{Id}' is {state.Phase}; only a failed or cancelled run can be resumed."
            );
        await HoldDatasetAsync(spec, cancellationToken);
        await CommitAsync(state with { Course = state.Course.Resume() });
        try
        {
            await PlaceAsync(cancellationToken);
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
            // A row without a run: its submission was refused, and the silo died while it cleared up.
            await catalog.RemoveAsync(CatalogKinds.TrainingRun, Id.Value, cancellationToken);
            return null;
        }
        if (State.Current.Phase is TrainingRunPhase.Registering)
            await RegisterAsync(cancellationToken);
        if (State.Current.Phase is TrainingRunPhase.Queued)
            await HoldDatasetAsync(spec, cancellationToken);
        await _catalog.PublishAsync(Row);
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

    /// <summary>Everything that makes a queued run known; each part may be repeated. The row comes first: from then on the pool finds the run whatever dies.</summary>
    private async Task PlaceAsync(CancellationToken cancellationToken)
    {
        var spec = State.Current.Spec!;
        await catalog.UpsertAsync(Row().Row!, cancellationToken);
        await HoldDatasetAsync(spec, cancellationToken);
        // The version may be deleted while the run waits; its files are needed for each attempt.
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

    /// <summary>Takes the hold back once the run needs its dataset no more; after a failure the next activation tries again.</summary>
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
        await TellEndedAsync();
    }

    private Task TellEndedAsync()
    {
        var state = State.Current;
        GrainTelemetry.RunsEnded.Add(1, GrainTelemetry.Tag("phase", state.Phase));
        LogEnded(Id, state.Phase, state.Error ?? "");
        return ReleaseDatasetAsync();
    }

    /// <summary>Writes the state, then tells it: to the catalogue and to watchers, who are let go when the run has ended.</summary>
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
        await _catalog.PublishAsync(Row);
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

    private CatalogChange Row() => CatalogChange.Upsert(RunRows.Of(Snapshot()));

    private void StartTellingPosition()
    {
        if (State.Current.Phase is TrainingRunPhase.Queued)
            _positionTimer ??= this.RegisterGrainTimer(
                TellPositionAsync,
                new GrainTimerCreationOptions(PositionPeriod, PositionPeriod) { Interleave = true }
            );
    }

    private async Task TellPositionAsync(CancellationToken cancellationToken)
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
            // The attempt's next report is answered with Cancel; without one its lease expires.
            LogStopFailed(error, Id, attempt, slot);
        }
    }

    private IDatasetGrain Dataset(TrainingRunSpec spec) =>
        GrainFactory.GetGrain<IDatasetGrain>(spec.Dataset.Name);

    private void LetWatchersGo() => _watchers.Complete(Moving());

    private UnavailableException Moving() =>
        new($"Run '{this.GetPrimaryKeyString()}' is moving to another silo; watch it again.");

    /// <summary>What was asked for, if there is a run and a client that asks may use its model.</summary>
    private TrainingRunSpec SpecForCaller()
    {
        var spec =
            State.Current.Spec
            ?? throw new NotFoundException($"Run '{this.GetPrimaryKeyString()}' was not found.");
        ChangeNotes.RequireModel(spec.Model);
        return spec;
    }

    private static NotFoundException NoDataset(TrainingRunSpec spec) =>
        new($"Dataset version {spec.Dataset} was not found; import it first.");
}
