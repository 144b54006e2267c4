using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Federated;
using OrleansMl.Core.Federated.Configuration;
using OrleansMl.Core.Federated.Rounds;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Grains.Operations;
using OrleansMl.Services.Federated;
using OrleansMl.Services.Federated.Devices;
using OrleansMl.Services.Federated.Rounds;
using OrleansMl.Services.Federated.Selection;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Training;

namespace OrleansMl.Grains.Federated.Jobs;

/// <summary>Coordinates a federated job from its submission to its last model version.</summary>
/// <remarks>
/// The state includes the current round, so ending one round and opening the next is usually a single write. Every step
/// is persisted before it runs and is idempotent: a one-second timer inspects the state and retries unacknowledged steps.
/// Calls to models, datasets and the database are awaited. Leaves and long-running work are only started, and call back.
/// </remarks>
[GrainType("federated-job")]
internal sealed partial class FederatedJobGrain
    : Grain,
        IFederatedJobGrain,
        IFederatedRounds,
        IJobHost,
        IRemindable
{
    private const string Reminder = "advance";
    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan CatalogInterval = TimeSpan.FromSeconds(1);

    // Bounds how long a job of a failed silo stays inactive. Orleans allows no shorter reminder period.
    private static readonly TimeSpan ReminderPeriod = TimeSpan.FromMinutes(1);

    // Devices stop retrying their uploads within this time after the job ends.
    private static readonly TimeSpan UpdateRetention = TimeSpan.FromHours(1);
    private readonly DurableState<FederatedJobState> _state;
    private readonly CatalogPublisher _catalog;
    private readonly IRoundHistory _history;
    private readonly IArtifactReferences _references;
    private readonly JobInputs _inputs;
    private readonly RoundProgress _progress;
    private readonly RoundCollector _collector;
    private readonly RoundLifecycle _rounds;
    private readonly StepAttempts _attempts;
    private readonly JobSteps _steps;
    private readonly StepResults _results;
    private readonly RoundCleanup _roundCleanup;
    private readonly BackgroundCleanup _cleanup;
    private readonly OfferPublisher _offers;
    private readonly FederatedOptions _options;
    private readonly LongPoll _polls;
    private readonly PrivacyGauges _privacy;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private TaskCompletionSource _changed = new();
    private IGrainTimer? _timer;
    private bool _catalogStale;
    private DateTimeOffset _catalogPublishedAt;

    public FederatedJobGrain(
        [PersistentState("federated-job", GrainStorageNames.Default)]
            IPersistentState<FederatedJobState> state,
        ICatalog catalog,
        IArtifactReferences references,
        IUpdateLedger ledger,
        ISecureMessages messages,
        IRoundHistory history,
        IDeviceRegistry devices,
        IProjects projects,
        IRoundWork work,
        RunSubmission runs,
        IClusterMembershipService membership,
        IOptions<FederatedOptions> options,
        LongPoll polls,
        PrivacyGauges privacy,
        TimeProvider time,
        ILogger<FederatedJobGrain> logger
    )
    {
        _state = new DurableState<FederatedJobState>(state, GrainContext, logger, NotifyWaiters);
        _catalog = new CatalogPublisher(this, catalog, logger);
        _history = history;
        _references = references;
        _options = options.Value;
        _polls = polls;
        _privacy = privacy;
        _time = time;
        _logger = logger;

        var grains = GrainFactory;
        var directory = grains.GetGrain<IFederatedDirectoryGrain>(IFederatedDirectoryGrain.Key);
        var opener = new RoundOpener(
            Job,
            new(devices, projects),
            membership,
            _options,
            time,
            logger
        );
        _offers = new(directory, Job, time, logger);
        _inputs = new(Job, grains);
        _progress = new(time);
        _attempts = new(_options.MaxWorkAttempts, time);
        _roundCleanup = new(history, ledger, messages, devices, references);
        _cleanup = new(this, CleanUpAsync, logger);
        _collector = new(Job, _progress, _offers, ledger, grains, membership, time, logger);
        _rounds = new(this, opener, _collector, _cleanup, _attempts, _options, time, logger);
        _steps = new(this, _rounds, _collector, _attempts, work, runs, grains, time);
        _results = new(this, _rounds, _progress, _attempts, references, grains, logger);
    }

    public string Job => this.GetPrimaryKeyString();

    FederatedJobState IJobHost.State => _state.Current;

    private DateTimeOffset Now => _time.GetUtcNow();

    public override async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        using var culture = InvariantCultureScope.Enter();

        var state = _state.Current;
        if (state.Spec is null)
            return;

        _privacy.Show(Job, state);
        await _catalog.PublishAsync(BuildCatalogRow);

        _collector.Recover(state);
        ScheduleAdvance();
    }

    public override Task OnDeactivateAsync(
        DeactivationReason reason,
        CancellationToken cancellationToken
    )
    {
        _privacy.Remove(Job);
        NotifyWaiters();
        return Task.CompletedTask;
    }

    public async Task<FederatedJobSnapshot> SubmitAsync(
        FederatedSpec spec,
        CancellationToken cancellationToken
    )
    {
        if (_state.Current.Spec is { } existing)
            return FederatedSpecs.AreSame(existing, spec)
                ? CreateSnapshot()
                : throw new ConflictException(
                    $"Federated job '{Job}' already exists with a different definition. Choose another name, or change the existing job."
                );

        RequireUnusedName();
        FederatedSpecs.Check(Job, spec, _options);
        if (spec.Privacy is not null)
            spec = await DedicatedThread.RunAsync(
                () => FederatedPlanner.FindNoise(spec),
                cancellationToken
            );

        await _inputs.CheckStartAsync(spec, cancellationToken);
        await _inputs.HoldDatasetAsync(spec, cancellationToken);

        await this.RegisterOrUpdateReminder(
            Reminder,
            ReminderPeriod,
            ReminderPeriod,
            cancellationToken
        );
        await CommitAsync(
            new FederatedJobState
            {
                Spec = spec,
                SubmittedAt = Now,
                Initiators = Initiators.Current,
            }
        );

        _logger.LogSubmitted(Job, spec.Model.Start, spec.Strategy.Type);
        ScheduleAdvance();
        return CreateSnapshot();
    }

    public Task<FederatedJobSnapshot?> GetAsync(CancellationToken cancellationToken)
    {
        RequireCaller();
        return Task.FromResult(_state.Current.Spec is null ? null : CreateSnapshot());
    }

    public Task<PublishedModel?> GetModelAsync(CancellationToken cancellationToken)
    {
        // Devices can name any job, and must not fill the silo with empty activations.
        if (_state.Current.Spec is null)
            this.DeactivateWhenUnused(() => _state.Current.Spec is null);
        return Task.FromResult(JobModels.Publish(_state.Current));
    }

    public async Task<FederatedJobSnapshot?> WaitAsync(
        long seen,
        CancellationToken cancellationToken
    )
    {
        RequireCaller();
        var state = _state.Current;
        if (
            state.Spec is not null
            && state.Revision == seen
            && !RoundTransitions.IsEnded(state.Phase)
        )
        {
            // Return the unchanged snapshot when the poll times out.
            if (!await _polls.WaitAsync(_changed.Task, LongPoll.Longest, cancellationToken))
                return CreateSnapshot();
        }

        return await GetAsync(cancellationToken);
    }

    public async Task<IReadOnlyList<RoundRecord>> GetHistoryAsync(
        int fromRound,
        int limit,
        CancellationToken cancellationToken
    )
    {
        RequireCaller();
        if (limit is < 1 or > 1_000)
            throw new InvalidInputException($"limit: expected 1 to 1,000, got {limit}.");

        var rounds = await _history.ReadAsync(Job, fromRound, limit, cancellationToken);
        // The latest round may not have been written to the history yet.
        if (_state.Current.LastRound is not { } last || last.Round < fromRound)
            return rounds;

        var isMissing = rounds.Count == 0 || rounds[^1].Round < last.Round;
        return isMissing && rounds.Count < limit ? [.. rounds, last] : rounds;
    }

    public async Task ReceiveReminder(string reminderName, TickStatus status)
    {
        var state = _state.Current;
        if (state.Spec is not null && !RoundTransitions.IsEnded(state.Phase))
        {
            ScheduleAdvance();
            return;
        }

        if (state.Spec is not null)
        {
            if (Now - state.EndedAt < UpdateRetention)
                return;
            await _roundCleanup.ForgetAsync(Job);
        }

        if (await this.GetReminder(Reminder) is { } reminder)
            await this.UnregisterReminder(reminder);
    }

    public async Task AdvanceAsync(CancellationToken cancellationToken)
    {
        try
        {
            await _steps.RunPendingStepAsync(cancellationToken);
            if (_catalogStale && Now - _catalogPublishedAt >= CatalogInterval)
            {
                _catalogStale = false;
                _catalogPublishedAt = Now;
                // Publishing also waits for the database, so an outage here extends the open round too.
                if (_state.Current.IsIn(RoundPhase.Open))
                    await _collector.CallDatabaseAsync(
                        _state.Current,
                        () => _catalog.PublishAsync(BuildCatalogRow)
                    );
                else
                    await _catalog.PublishAsync(BuildCatalogRow);
            }
        }
        catch (Exception error)
        {
            _logger.LogAdvanceFailed(error, Job, _state.Current.Phase, _state.Current.RoundPhase);
        }

        if (_state.Current.Phase is not FederatedJobPhase.Running && _offers.IsOpen)
            _offers.Publish(null);
        _offers.Repeat();
        _cleanup.Begin();

        if (!_state.Current.HasPendingSteps() && _offers.IsWithdrawn && _cleanup.IsComplete)
        {
            _timer?.Dispose();
            _timer = null;
        }
    }

    public async Task CommitAsync(FederatedJobState next)
    {
        var state = _state.Current;
        JobStateMachine.CheckTransition(Job, state, next);
        await _state.CommitAsync(next with { Revision = state.Revision + 1 });

        _privacy.Show(Job, next);
        NotifyWaiters();

        // Phase changes reach the catalogue immediately, other changes within a second.
        if (state.Spec is null || state.Phase != next.Phase)
            await _catalog.PublishAsync(BuildCatalogRow);
        else
            _catalogStale = true;

        if (RoundTransitions.IsEnded(next.Phase) && !RoundTransitions.IsEnded(state.Phase))
        {
            FederatedTelemetry.JobsEnded.Add(1, GrainTelemetry.Tag("phase", next.Phase));
            _logger.LogEnded(Job, next.Phase, next.Error ?? "");
        }
    }

    /// <summary>Schedules <see cref="AdvanceAsync"/> to run immediately in its own turn, and then every second.</summary>
    private void ScheduleAdvance()
    {
        if (_timer is null)
            _timer = this.RegisterGrainTimer(
                AdvanceAsync,
                new GrainTimerCreationOptions(TimeSpan.Zero, Tick) { KeepAlive = true }
            );
        else
            _timer.Change(TimeSpan.Zero, Tick);
    }

    private async Task CleanUpAsync(FederatedJobState state)
    {
        await _roundCleanup.CleanUpAsync(state, _options.KeepRounds);
        if (!RoundTransitions.IsEnded(state.Phase))
            return;

        await _inputs.ReleaseDatasetAsync(state.Spec!);
        // The reminder fires once more, to delete the updates kept for device retries.
        await this.RegisterOrUpdateReminder(Reminder, UpdateRetention, UpdateRetention);
    }

    private void NotifyWaiters()
    {
        var changed = _changed;
        _changed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        changed.TrySetResult();
    }

    private FederatedJobSnapshot CreateSnapshot() =>
        JobViews.Snapshot(_state.Current, _progress, _offers.Selected, _attempts.BlockedReason);

    private CatalogChange BuildCatalogRow() => FederatedSpecs.Row(CreateSnapshot());
}
