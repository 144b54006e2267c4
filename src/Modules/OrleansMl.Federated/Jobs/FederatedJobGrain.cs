using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Operations;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Configuration;
using OrleansMl.Federated.Core.Rounds;
using OrleansMl.Federated.Devices;
using OrleansMl.Federated.Evaluations;
using OrleansMl.Federated.Rounds;
using OrleansMl.Grains.Operations;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Training;

namespace OrleansMl.Federated.Jobs;

/// <summary>Stores a federated job, accepts its commands, and hosts the <see cref="RoundStateMachine"/> that runs its rounds.</summary>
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
    private readonly RoundServices _services;
    private readonly JobCalls _calls;
    private readonly RoundStateMachine _rounds;
    private readonly LongPoll _polls;
    private readonly PrivacyGauges _privacy;
    private readonly ILogger _logger;
    private TaskCompletionSource _changed = new();
    private IGrainTimer? _timer;
    private bool _catalogStale;
    private DateTimeOffset _catalogPublishedAt;

    public FederatedJobGrain(
        [PersistentState("federated-job", GrainStorageNames.Default)]
            IPersistentState<FederatedJobState> state,
        ICatalog catalog,
        IRoundHistory history,
        RoundServices services,
        RunSubmission runs,
        DeviceComparisons comparisons,
        LongPoll polls,
        PrivacyGauges privacy,
        ILogger<FederatedJobGrain> logger
    )
    {
        _state = new DurableState<FederatedJobState>(state, GrainContext, logger, NotifyWaiters);
        _catalog = new CatalogPublisher(this, catalog, logger);
        _history = history;
        _services = services;
        _polls = polls;
        _privacy = privacy;
        _logger = logger;
        _calls = new(Job, GrainFactory, runs, comparisons);
        _rounds = new(this, _calls, services, logger);
    }

    public string Job => this.GetPrimaryKeyString();

    FederatedJobState IJobHost.State => _state.Current;

    bool IJobHost.IsPublishDue => _catalogStale && Now - _catalogPublishedAt >= CatalogInterval;

    private DateTimeOffset Now => _services.Time.GetUtcNow();

    public override async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        using var culture = InvariantCultureScope.Enter();

        var state = _state.Current;
        if (state.Spec is null)
            return;

        _privacy.Show(Job, state);
        await _catalog.PublishAsync(BuildCatalogRow);

        _rounds.Recover();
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
                ? _rounds.CreateSnapshot()
                : throw new ConflictException(
                    $"Federated job '{Job}' already exists with a different definition. Choose another name, or change the existing job if it has not ended."
                );

        RequireUnusedName();
        FederatedSpecs.Check(Job, spec, _services.Options);
        if (spec.Privacy is not null)
            spec = await DedicatedThread.RunAsync(
                () => FederatedPlanner.FindNoise(spec),
                cancellationToken
            );

        var population =
            spec.Cohort.SitOutRounds > 0
                ? await _services.Draws.CountAvailableAsync(spec, [], cancellationToken)
                : 0;

        await _calls.CheckStartAsync(spec, cancellationToken);
        await _calls.HoldDatasetAsync(spec, cancellationToken);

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
                ExpectsMasks = true,
                Population = population,
                Initiators = Initiators.Current,
            }
        );

        _logger.LogSubmitted(Job, spec.Model.Start, spec.Strategy.Type);
        ScheduleAdvance();
        return _rounds.CreateSnapshot();
    }

    public Task<FederatedJobSnapshot?> GetAsync(CancellationToken cancellationToken)
    {
        RequireCaller();
        return Task.FromResult(_state.Current.Spec is null ? null : _rounds.CreateSnapshot());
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
                return _rounds.CreateSnapshot();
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
            await _services.Cleanup.ForgetAsync(Job);
        }

        if (await this.GetReminder(Reminder) is { } reminder)
            await this.UnregisterReminder(reminder);
    }

    public async Task CommitAsync(FederatedJobState next)
    {
        var state = _state.Current;
        JobStateMachine.CheckTransition(Job, state, next);
        await _state.CommitAsync(next with { Revision = state.Revision + 1 });

        _privacy.Show(Job, next);
        NotifyWaiters();

        // Phase changes reach the catalog immediately, other changes within a second.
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

    Task IJobHost.CommitEligibleAsync(IReadOnlyList<int> sets, long population) =>
        _state.CommitAsync(_state.Current with { LabelSets = sets, Population = population });

    Task IJobHost.PublishAsync()
    {
        _catalogStale = false;
        _catalogPublishedAt = Now;
        return _catalog.PublishAsync(BuildCatalogRow);
    }

    async Task IJobHost.ReleaseAsync(FederatedSpec spec)
    {
        await _calls.ReleaseDatasetAsync(spec);
        // The reminder fires once more, to delete the updates kept for device retries.
        await this.RegisterOrUpdateReminder(Reminder, UpdateRetention, UpdateRetention);
    }

    public void StopTimer()
    {
        _timer?.Dispose();
        _timer = null;
    }

    /// <summary>Schedules <see cref="RoundStateMachine.AdvanceAsync"/> to run immediately in its own turn, and then every second.</summary>
    private void ScheduleAdvance()
    {
        if (_timer is null)
            _timer = this.RegisterGrainTimer(
                _rounds.AdvanceAsync,
                new GrainTimerCreationOptions(TimeSpan.Zero, Tick) { KeepAlive = true }
            );
        else
            _timer.Change(TimeSpan.Zero, Tick);
    }

    private void NotifyWaiters()
    {
        var changed = _changed;
        _changed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        changed.TrySetResult();
    }

    private CatalogChange BuildCatalogRow() => FederatedSpecs.Row(_rounds.CreateSnapshot());
}
