using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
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
using OrleansMl.Services.Federated.Submission;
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
        IRemindable
{
    private const string Reminder = "advance";
    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(1);

    // Bounds how long a job of a failed silo stays inactive. Orleans allows no shorter reminder period.
    private static readonly TimeSpan ReminderPeriod = TimeSpan.FromMinutes(1);

    // Devices stop retrying their uploads within this time after the job ends.
    private static readonly TimeSpan UpdateRetention = TimeSpan.FromHours(1);
    private readonly DurableState<FederatedJobState> _state;
    private readonly CatalogPublisher _catalog;
    private readonly IUpdateLedger _ledger;
    private readonly IRoundHistory _history;
    private readonly IArtifactReferences _references;
    private readonly IRoundWork _work;
    private readonly RunSubmission _runs;
    private readonly CohortDraws _draws;
    private readonly RoundCleanup _cleanup;
    private readonly OfferPublisher _offers;
    private readonly IClusterMembershipService _membership;
    private readonly FederatedOptions _options;
    private readonly LongPoll _polls;
    private readonly PrivacyGauges _privacy;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private TaskCompletionSource _changed = new();
    private IGrainTimer? _timer;
    private bool _catalogStale;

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
        _ledger = ledger;
        _history = history;
        _references = references;
        _work = work;
        _runs = runs;
        _draws = new CohortDraws(devices, projects);
        _cleanup = new RoundCleanup(history, ledger, messages, devices, references);
        _offers = new OfferPublisher(
            GrainFactory.GetGrain<IFederatedDirectoryGrain>(IFederatedDirectoryGrain.Key),
            this.GetPrimaryKeyString(),
            time,
            logger
        );
        _membership = membership;
        _options = options.Value;
        _polls = polls;
        _privacy = privacy;
        _time = time;
        _logger = logger;
    }

    private string Job => this.GetPrimaryKeyString();

    private string Owner => RoundCleanup.Owner(Job);

    private DateTimeOffset Now => _time.GetUtcNow();

    public override async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        var state = _state.Current;
        if (state.Spec is null)
            return;

        _privacy.Show(Job, state);
        await _catalog.PublishAsync(BuildCatalogRow);

        _needsRecount = _failedOver = IsIn(state, RoundPhase.Open);
        // The state was just read, so any database outage is measured from now.
        _reachableAt = Now;

        // The directory may still offer a round from the previous activation.
        if (!_needsRecount)
            _offers.Publish(IsBuffered(state) && IsIn(state, Closing) ? CreateOffer(state) : null);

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

        await CheckStartAsync(spec, cancellationToken);
        await HoldDatasetAsync(spec, cancellationToken);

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

        LogSubmitted(_logger, Job, spec.Model.Start, spec.Strategy.Type);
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
            DeactivateOnIdle();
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
            await _cleanup.ForgetAsync(Job);
        }

        if (await this.GetReminder(Reminder) is { } reminder)
            await this.UnregisterReminder(reminder);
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

    /// <summary>
    /// Persists the state and notifies waiters. Phase changes reach the catalogue immediately, other changes within a
    /// second.
    /// </summary>
    private async Task CommitAsync(FederatedJobState next)
    {
        var state = _state.Current;
        CheckTransition(state, next);
        await _state.CommitAsync(next with { Revision = state.Revision + 1 });

        _privacy.Show(Job, next);
        NotifyWaiters();

        if (state.Spec is null || state.Phase != next.Phase)
            await _catalog.PublishAsync(BuildCatalogRow);
        else
            _catalogStale = true;

        if (RoundTransitions.IsEnded(next.Phase) && !RoundTransitions.IsEnded(state.Phase))
        {
            FederatedTelemetry.JobsEnded.Add(1, GrainTelemetry.Tag("phase", next.Phase));
            LogEnded(_logger, Job, next.Phase, next.Error ?? "");
        }
    }

    private void CheckTransition(FederatedJobState state, FederatedJobState next)
    {
        if (
            state.Spec is not null
            && state.Phase != next.Phase
            && !RoundTransitions.MayFollow(state.Phase, next.Phase)
        )
            throw new InvalidOperationException(
                $"Federated job '{Job}' cannot transition from {state.Phase} to {next.Phase}."
            );

        if (
            state.Round is { } round
            && round.Round == next.Round?.Round
            && state.RoundPhase != next.RoundPhase
            && !RoundTransitions.MayFollow(state.RoundPhase, next.RoundPhase)
        )
            throw new InvalidOperationException(
                $"Round {round.Round} of federated job '{Job}' cannot transition from {state.RoundPhase} to {next.RoundPhase}."
            );
    }

    private void NotifyWaiters()
    {
        var changed = _changed;
        _changed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        changed.TrySetResult();
    }

    private FederatedJobSnapshot CreateSnapshot()
    {
        var state = _state.Current;
        var open = IsIn(state, RoundPhase.Open);
        var accepted = CountAccepted(state);

        return new FederatedJobSnapshot
        {
            Spec = RoundDecisions.Coming(state),
            Phase = state.Phase,
            Revision = state.Revision,
            Round = state.Round?.Round ?? 0,
            RoundPhase = state.Round is null ? null : state.RoundPhase,
            Accepted = accepted,
            RoundDeadline = open ? Deadline(state) : null,
            FailedRounds = state.FailedRounds,
            SucceededRounds = state.Succeeded,
            LastRound = state.LastRound,
            Base = state.Bases.Count > 0 ? state.Bases[^1] : null,
            Privacy = state.Privacy,
            ResampledCohorts = state.ResampledCohorts,
            Version = state.Version,
            Graph = state.Start?.Describe(state.Spec!.Work).Graph,
            SharedWeights = state.Start?.Elements,
            Notes = JobModels.Notes(state),
            Declined = _deviceReports.Declined ?? state.LastRound?.Declined,
            PauseRequested = state.PauseRequested,
            Error = state.Error ?? _blockedReason ?? DescribeMissingDevices(state),
            SubmittedAt = state.SubmittedAt,
            EndedAt = state.EndedAt,
            BytesDown = state.BytesDown + (IsBetweenRounds(state) ? 0 : _deviceReports.BytesDown),
            BytesUp = state.BytesUp + (IsBetweenRounds(state) ? 0 : _deviceReports.BytesUp),
            Steps = IsBetweenRounds(state)
                ? state.LastRound?.Steps ?? new Dictionary<string, int>()
                : _deviceReports.Steps(_offers.Selected, accepted, state.Leaves),
        };
    }

    private int CountAccepted(FederatedJobState state)
    {
        if (state.Leaves.Count > 0)
            return state.Leaves.Sum(leaf => leaf.Updates);
        if (IsIn(state, RoundPhase.Open, RoundPhase.Sealing))
            return Accepted;
        return state.LastRound?.Accepted ?? 0;
    }

    private CatalogChange BuildCatalogRow() => FederatedSpecs.Row(CreateSnapshot());

    private static bool IsIn(FederatedJobState state, params ReadOnlySpan<RoundPhase> phases) =>
        state is { Phase: FederatedJobPhase.Running, Round: not null }
        && phases.Contains(state.RoundPhase);

    private async Task CheckStartAsync(FederatedSpec spec, CancellationToken cancellationToken)
    {
        if (spec.Model is { Start: null, Config: not null })
        {
            if (!ResourceName.IsValid(StartTraining.Run(Job)))
                throw new InvalidInputException(
                    $"federated job '{Job}': the name is too long. The job's initial training run would get the ID '{StartTraining.Run(Job)}', which exceeds the length limit. Choose a shorter name."
                );
            return;
        }

        var start =
            spec.Model.Start
            ?? throw new InvalidInputException(
                $"federated job '{Job}', model.start: expected an initial model version, got none."
            );
        _ =
            await GrainFactory
                .GetGrain<IModelGrain>(start.Name)
                .GetVersionAsync(start.Version, cancellationToken)
            ?? throw new NotFoundException($"Model version {start} was not found.");
    }

    private async Task HoldDatasetAsync(FederatedSpec spec, CancellationToken cancellationToken)
    {
        if (spec.Evaluation?.Dataset is { } dataset)
            await GrainFactory
                .GetGrain<IDatasetGrain>(dataset.Name)
                .HoldAsync(
                    new DatasetHold { Holder = Owner, Version = dataset.Version },
                    cancellationToken
                );
    }
}
