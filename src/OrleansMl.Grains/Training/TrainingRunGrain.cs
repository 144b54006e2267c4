using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Core.Training;
using OrleansMl.Core.Work;
using OrleansMl.Grains.Work;
using OrleansMl.Services.Deletion;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Work;

namespace OrleansMl.Grains.Training;

/// <summary>A task that trains a model. Adds metric points, retained checkpoints, an event stream and model registration to the lifecycle.</summary>
/// <remarks>To avoid deadlocks, the run only awaits grains that never await a run: the pool, its model and its dataset.</remarks>
[GrainType("training-run")]
internal sealed partial class TrainingRunGrain(
    [PersistentState("training-run", GrainStorageNames.Default)]
        IPersistentState<TrainingRunState> storage,
    ITrainingMetricsStore metrics,
    IOptions<TrainingRunOptions> options,
    IOptions<TrainingPoolOptions> poolOptions,
    IHostApplicationLifetime lifetime,
    WorkItemServices services,
    ILogger<TrainingRunGrain> logger
)
    : WorkItemGrain<TrainingRunState, TrainingRunSnapshot>(
        storage,
        services,
        new("Run", "run", CatalogKinds.TrainingRun)
    ),
        ITrainingRunGrain,
        IWaitableRun
{
    // Larger than the number of events between two state writes. A new activation skips ahead by this much, so that the
    // sequence numbers of events never decrease.
    private const long ActivationStride = 1_000_000;
    private readonly TrainingRunOptions _options = options.Value;

    // The latest reported values, which the next commit persists.
    private TrainingProgress? _progress;
    private double _elapsedSeconds;

    protected override int QueueLimit => poolOptions.Value.QueueLimit;

    protected override TimeSpan ProgressWritePeriod => _options.ProgressWritePeriod;

    protected override WorkPhase PhaseAfterSuccess => WorkPhase.Registering;

    protected override WorkLimits Limits =>
        new(Spec.MaxAttempts, _options.MaxLostAttempts, _options.AttemptsKept);

    protected override PooledWork Needs =>
        new()
        {
            Work = Key,
            Accelerator = Spec.Accelerator,
            RequiredLabels = Spec.RequiredLabels,
            Owner = Spec.SubmittedBy,
            Priority = Spec.Priority,
        };

    private TrainingRunId RunId => new(Id);

    private TrainingRunSpec Spec => State.Spec!;

    private RunInputs Inputs => InputsOf(Spec);

    public override async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        _progress = State.Progress;
        _elapsedSeconds = State.TrainingSeconds;
        await base.OnActivateAsync(cancellationToken);
        if (!Exists)
            return;

        Revision += ActivationStride;
        if (State.Phase is TrainingRunPhase.Registering)
            ScheduleRegistration(TimeSpan.Zero);
        else if (State.Course.IsEnded)
            // A run has no expiry reminder that would retry a failed release.
            await TryReleaseInputsAsync();
    }

    public async Task<TrainingRunSnapshot> SubmitAsync(
        TrainingRunSpec spec,
        CancellationToken cancellationToken
    )
    {
        if (!Exists)
            await CreateAsync(spec, cancellationToken);
        else if (!RunSpecs.AreSame(Spec, spec))
            throw new ConflictException(
                $"Run '{Id}' already exists with a different spec; choose another id for a new run."
            );

        if (State.Phase is TrainingRunPhase.Queued)
            await Inputs.TryHoldAsync(cancellationToken);
        await PublishAndEnqueueAsync(cancellationToken);
        return await DescribeAsync(cancellationToken);
    }

    public override async Task<WorkStatus?> RepairAsync(CancellationToken cancellationToken)
    {
        await RegisterAsync(cancellationToken);
        if (Exists && State.Phase is TrainingRunPhase.Queued)
            await Inputs.TryHoldAsync(cancellationToken);
        return await base.RepairAsync(cancellationToken);
    }

    protected override TimeSpan? KeepFor(TrainingRunState state) => null;

    protected override void RequireCaller() => ChangeNotes.RequireModel(Spec.Model);

    protected override TrainingRunState Resumed() =>
        State with
        {
            Initiators = Initiators.AddTo(State.Initiators ?? [Spec.SubmittedBy]),
        };

    // One privacy charge pays for one chain of checkpoints and one result. Attempts resume from the newest checkpoint and stale ones
    // cannot write, so the steps that a crash loses were never revealed.
    protected override Task AuthorizeResumeAsync(CancellationToken cancellationToken) =>
        Spec.Privacy is not null && State.Weights is not null
            ? throw new ConflictException(
                $"Run '{Id}' cannot be resumed: it has already published its weights. Further training would break its differential privacy guarantee. Submit a new run."
            )
            : Task.CompletedTask;

    protected override Task HoldAsync(CancellationToken cancellationToken) =>
        Inputs.HoldAsync(cancellationToken);

    protected override async Task ReleaseInputsAsync()
    {
        await Inputs.ReleaseDatasetAsync();
        if (State.Phase is TrainingRunPhase.Succeeded)
            await Inputs.ReleaseModelFilesAsync(State);
    }

    protected override async Task PurgeRecordsAsync(
        TrainingRunState trashed,
        CancellationToken cancellationToken
    )
    {
        await ServiceProvider
            .GetRequiredService<IResourceRows>()
            .PurgeAsync(new(DeletionKinds.Run, Id), cancellationToken);
        await GrainFactory
            .GetGrain<ITrashableModelGrain>(trashed.Spec!.Model)
            .ForgetRunAsync(Id, cancellationToken);
    }

    // The privacy budget is charged once per ID, so a second run with this ID would train for free.
    protected override bool ReservesIdAfterPurge(TrainingRunState trashed) =>
        trashed.Spec!.DatasetPolicy is not null;

    protected override async Task CommitAsync(TrainingRunState next, WorkStateMachine stateMachine)
    {
        var before = State.Course;
        await base.CommitAsync(
            next with
            {
                Progress = _progress,
                TrainingSeconds = _elapsedSeconds,
            },
            stateMachine
        );

        if (
            before.Phase is WorkPhase.Running
            && stateMachine is { Phase: not WorkPhase.Running, Attempts: [.., var attempt] }
        )
        {
            GrainTelemetry.AttemptsEnded.Add(1, GrainTelemetry.Tag("outcome", attempt.Outcome));
            logger.LogAttemptEnded(
                Id,
                attempt.Number,
                attempt.Outcome,
                stateMachine.Phase,
                attempt.Error ?? ""
            );
        }
        if (stateMachine.IsEnded && !before.IsEnded)
            GrainTelemetry.RunsEnded.Add(1, GrainTelemetry.Tag("phase", State.Phase));
    }

    protected override CatalogEntry Row() => RunCatalogRows.Of(Snapshot());

    protected override async Task<TrainingRunSnapshot> DescribeAsync(
        CancellationToken cancellationToken
    )
    {
        _position =
            State.Phase is TrainingRunPhase.Queued
                ? await Pool.GetPositionAsync(Key, cancellationToken)
                : null;
        _waitingReason = await GetWaitingReasonAsync(cancellationToken);
        return Snapshot();
    }

    protected override TrainingRunSnapshot Snapshot() =>
        RunViews.Snapshot(RunId, State, _progress, _elapsedSeconds, _position, _waitingReason);

    private async Task CreateAsync(TrainingRunSpec spec, CancellationToken cancellationToken)
    {
        RequireUnusedId();
        RunSpecs.Check(Id, spec, _options.MaxConfigLength);
        await InputsOf(spec)
            .AdmitAsync(ServiceProvider.GetRequiredService<TrashedModels>(), cancellationToken);

        await CommitAsync(
            new TrainingRunState
            {
                Spec = await spec.WithDefaultsAsync(Services.Upgrade, cancellationToken),
                Initiators = Initiators.Current is { Count: > 0 } initiators ? initiators : null,
            },
            new WorkStateMachine { SubmittedAt = Now }
        );
    }

    private RunInputs InputsOf(TrainingRunSpec spec) =>
        new(Id, Owner, spec, GrainFactory, References);
}
