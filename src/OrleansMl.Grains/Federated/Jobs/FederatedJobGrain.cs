using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Federated;
using OrleansMl.Core.Federated.Configuration;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Rounds;
using OrleansMl.Grains.Operations;
using OrleansMl.Services.Federated;
using OrleansMl.Services.Federated.Rounds;
using OrleansMl.Services.Federated.Selection;
using OrleansMl.Services.Federated.Starting;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Training;

namespace OrleansMl.Grains.Federated.Jobs;

/// <summary>
/// A federated job from its submission to its last version. It holds the one round that isn't over, so that a round's end and the next
/// one's opening are a single write. Every step is written before it is acted on, and each act may be repeated: once a second it looks
/// at its state and the clock and does again what wasn't answered. It awaits models, datasets and the database; leaves and long
/// work are begun, not awaited, and report here.
/// </summary>
[GrainType("federated-job")]
internal sealed partial class FederatedJobGrain
    : Grain,
        IFederatedJobGrain,
        IFederatedRounds,
        IRemindable
{
    private const string Reminder = "advance";
    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(1);

    // A dead silo's jobs wake so late at most without a caller; Orleans allows no shorter period.
    private static readonly TimeSpan ReminderPeriod = TimeSpan.FromMinutes(1);

    // A device gives up a task within this after its job's end.
    private static readonly TimeSpan ForgetAfter = TimeSpan.FromHours(1);
    private readonly DurableState<FederatedJobState> _state;
    private readonly CatalogPublisher _catalog;
    private readonly IUpdateLedger _ledger;
    private readonly IRoundHistory _history;
    private readonly IArtifactReferences _references;
    private readonly IRoundWork _work;
    private readonly RunSubmission _runs;
    private readonly CohortDraws _draws;
    private readonly RoundTidying _tidying;
    private readonly OfferPublisher _offers;
    private readonly IClusterMembershipService _membership;
    private readonly FederatedOptions _options;
    private readonly LongPoll _polls;
    private readonly PrivacyGauges _privacy;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private TaskCompletionSource _changed = new();
    private IGrainTimer? _timer;
    private bool _rowBehind;

    public FederatedJobGrain(
        [PersistentState("federated-job", GrainStorageNames.Default)]
            IPersistentState<FederatedJobState> state,
        ICatalog catalog,
        IArtifactReferences references,
        IUpdateLedger ledger,
        ISecureMessages messages,
        IRoundHistory history,
        IDeviceRegistry devices,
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
        _state = new DurableState<FederatedJobState>(state, GrainContext, logger, Tell);
        _catalog = new CatalogPublisher(this, catalog, logger);
        _ledger = ledger;
        _history = history;
        _references = references;
        _work = work;
        _runs = runs;
        _draws = new CohortDraws(devices);
        _tidying = new RoundTidying(history, ledger, messages, references);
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

    private string Owner => RoundTidying.Owner(Job);

    private DateTimeOffset Now => _time.GetUtcNow();

    public override async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        var state = _state.Current;
        if (state.Spec is null)
            return;
        _privacy.Show(Job, state);
        await _catalog.PublishAsync(Row);
        _recount = _takenOver = IsIn(state, RoundPhase.Open);
        // The state was just read: from now on counts how long the database is away.
        _reachableAt = Now;
        // What was open before may still be offered.
        if (!_recount)
            _offers.Publish(IsBuffered(state) && IsIn(state, Closing) ? Offer(state) : null);
        Wake();
    }

    public override Task OnDeactivateAsync(
        DeactivationReason reason,
        CancellationToken cancellationToken
    )
    {
        _privacy.Remove(Job);
        Tell();
        return Task.CompletedTask;
    }

    public async Task<FederatedJobSnapshot> SubmitAsync(
        FederatedSpec spec,
        CancellationToken cancellationToken
    )
    {
        if (_state.Current.Spec is { } there)
            return FederatedSpecs.AreSame(there, spec)
                ? Snapshot()
                : throw new ConflictException(
                    $"Federated job '{Job}' already exists with a different definition. Choose another name, or change the existing job."
                );
        FederatedSpecs.Check(Job, spec, _options);
        if (spec.Privacy is not null)
            spec = await OwnThread.RunAsync(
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
        await CommitAsync(new FederatedJobState { Spec = spec, SubmittedAt = Now });
        LogSubmitted(_logger, Job, spec.Model.Start, spec.Strategy.Type);
        Wake();
        return Snapshot();
    }

    public Task<FederatedJobSnapshot?> GetAsync(CancellationToken cancellationToken) =>
        Task.FromResult(_state.Current.Spec is null ? null : Snapshot());

    public async Task<FederatedJobSnapshot?> WaitAsync(
        long seen,
        CancellationToken cancellationToken
    )
    {
        var state = _state.Current;
        if (
            state.Spec is not null
            && state.Revision == seen
            && !RoundTransitions.IsEnded(state.Phase)
        )
        {
            // Without a change: as it is, then.
            if (!await _polls.WaitAsync(_changed.Task, LongPoll.Longest, cancellationToken))
                return Snapshot();
        }
        return await GetAsync(cancellationToken);
    }

    public async Task<IReadOnlyList<RoundRecord>> GetHistoryAsync(
        int fromRound,
        int limit,
        CancellationToken cancellationToken
    )
    {
        if (limit is < 1 or > 1_000)
            throw new InvalidInputException($"limit: expected 1 to 1,000, got {limit}.");
        var rounds = await _history.ReadAsync(Job, fromRound, limit, cancellationToken);
        // The newest may still be on its way there.
        return
            _state.Current.LastRound is { } last
            && last.Round >= fromRound
            && rounds.Count < limit
            && (rounds.Count == 0 || rounds[^1].Round < last.Round)
            ? [.. rounds, last]
            : rounds;
    }

    public async Task ReceiveReminder(string reminderName, TickStatus status)
    {
        var state = _state.Current;
        if (state.Spec is not null && !RoundTransitions.IsEnded(state.Phase))
        {
            Wake();
            return;
        }
        if (state.Spec is not null)
        {
            if (Now - state.EndedAt < ForgetAfter)
                return;
            await _tidying.ForgetAsync(Job);
        }
        if (await this.GetReminder(Reminder) is { } reminder)
            await this.UnregisterReminder(reminder);
    }

    /// <summary>Looks at the state at once, as a call of its own, and every second from then on.</summary>
    private void Wake()
    {
        if (_timer is null)
            _timer = this.RegisterGrainTimer(
                AdvanceAsync,
                new GrainTimerCreationOptions(TimeSpan.Zero, Tick) { KeepAlive = true }
            );
        else
            _timer.Change(TimeSpan.Zero, Tick);
    }

    /// <summary>Writes the state, then tells it. In the middle of rounds the catalogue hears of it within a second.</summary>
    private async Task CommitAsync(FederatedJobState next)
    {
        var state = _state.Current;
        Check(state, next);
        await _state.CommitAsync(next with { Revision = state.Revision + 1 });
        _privacy.Show(Job, next);
        Tell();
        if (state.Spec is null || state.Phase != next.Phase)
            await _catalog.PublishAsync(Row);
        else
            _rowBehind = true;
        if (RoundTransitions.IsEnded(next.Phase) && !RoundTransitions.IsEnded(state.Phase))
        {
            FederatedTelemetry.JobsEnded.Add(1, GrainTelemetry.Tag("phase", next.Phase));
            LogEnded(_logger, Job, next.Phase, next.Error ?? "");
        }
    }

    private void Check(FederatedJobState state, FederatedJobState next)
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

    private void Tell()
    {
        var changed = _changed;
        _changed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        changed.TrySetResult();
    }

    private FederatedJobSnapshot Snapshot()
    {
        var state = _state.Current;
        var open = IsIn(state, RoundPhase.Open);
        var accepted =
            state.Leaves.Count > 0 ? state.Leaves.Sum(leaf => leaf.Updates)
            : IsIn(state, RoundPhase.Open, RoundPhase.Sealing) ? Accepted
            : state.LastRound?.Accepted ?? 0;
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
            LastRound = state.LastRound,
            Base = state.Bases.Count > 0 ? state.Bases[^1] : null,
            Privacy = state.Privacy,
            Version = state.Version,
            PauseRequested = state.PauseRequested,
            Error = state.Error ?? _heldUp ?? FindAbsence(state),
            SubmittedAt = state.SubmittedAt,
            EndedAt = state.EndedAt,
            BytesDown = state.BytesDown + (IsBetweenRounds(state) ? 0 : _told.BytesDown),
            BytesUp = state.BytesUp + (IsBetweenRounds(state) ? 0 : _told.BytesUp),
            Steps = IsBetweenRounds(state)
                ? state.LastRound?.Steps ?? new Dictionary<string, int>()
                : _told.Steps(_offers.Selected, accepted, state.Leaves),
        };
    }

    private CatalogChange Row() => FederatedSpecs.Row(Snapshot());

    private static bool IsIn(FederatedJobState state, params ReadOnlySpan<RoundPhase> phases) =>
        state is { Phase: FederatedJobPhase.Running, Round: not null }
        && phases.Contains(state.RoundPhase);

    private async Task CheckStartAsync(FederatedSpec spec, CancellationToken cancellationToken)
    {
        if (spec.Model is { Start: null, Config: not null })
        {
            if (!ResourceName.IsValid(StartTraining.Run(Job)))
                throw new InvalidInputException(
                    $"federated job '{Job}': the name is too long to derive a valid name for the training run that creates the initial weights ('{StartTraining.Run(Job)}'). Choose a shorter name."
                );
            return;
        }
        var start =
            spec.Model.Start
            ?? throw new InvalidInputException(
                $"federated job '{Job}', model.start: expected an initial model version, got none."
            );
        var version =
            await GrainFactory
                .GetGrain<IModelGrain>(start.Name)
                .GetVersionAsync(start.Version, cancellationToken)
            ?? throw new NotFoundException($"Model version {start} was not found.");
        if (version.Weights is null)
            throw new InvalidInputException(
                $"federated job '{Job}', model.start: {start} was registered without a weights file, which devices need for training. Start from a version that was trained in this cluster."
            );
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
