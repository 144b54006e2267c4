using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Work;
using OrleansMl.Federated.Core.Rounds;
using OrleansMl.Federated.Evaluations;
using OrleansMl.Federated.Selection;
using OrleansMl.Services.Operations;

namespace OrleansMl.Federated.Jobs;

/// <summary>Takes a job through its rounds, each of which is open, sealing, combining, perhaps registering, and then done or failed.</summary>
/// <remarks>
/// The state includes the current round, so ending one round and opening the next is usually a single write. Every step
/// is persisted before it runs and is idempotent: the host calls <see cref="AdvanceAsync"/> every second, which retries unacknowledged steps.
/// Calls to models, datasets and the database are awaited. Leaves and long-running work are only started, and call back.
/// </remarks>
internal sealed partial class RoundStateMachine
{
    private readonly IJobHost _host;
    private readonly IJobCalls _calls;
    private readonly RoundServices _services;
    private readonly ILogger _logger;
    private readonly OfferPublisher _offers;
    private readonly RoundOpener _opener;
    private readonly RoundCollector _collector;
    private readonly RoundEligibility _eligibility;
    private readonly StartPreparation _start;
    private readonly BackgroundCleanup _cleanup;
    private readonly ComparisonRefresh _comparison;
    private readonly StepAttempts _attempts;
    private readonly RollbackPause _rollback;

    public RoundStateMachine(IJobHost host, IJobCalls calls, RoundServices services, ILogger logger)
    {
        _host = host;
        _calls = calls;
        _services = services;
        _logger = logger;
        Progress = new(services.Time);
        _offers = new(calls.Directory, host.Job, services.Time, logger);
        _opener = new(
            host.Job,
            services.Draws,
            () =>
                services.Membership.CurrentSnapshot.Members.Values.Count(member =>
                    member.Status == SiloStatus.Active
                ),
            services.Options,
            services.Time,
            logger,
            services.Upgrade
        );
        _collector = new(
            host.Job,
            Progress,
            _offers,
            services.Ledger,
            calls,
            services.Membership,
            services.Time,
            logger
        );
        _eligibility = new(host, services.Draws, _collector, Progress, services.Time);
        _start = new(host, calls);
        _rollback = new(host, services, AbortRoundAsync);
        _cleanup = new(host.Job, () => host.State, CleanUpAsync, logger);
        _comparison = new(calls, services.References, _cleanup);
        _attempts = new(services.Options.MaxWorkAttempts, services.Time);
    }

    public RoundProgress Progress { get; }

    private DateTimeOffset Now => _services.Time.GetUtcNow();

    /// <summary>Takes over the stored round in a new activation.</summary>
    public void Recover() => _collector.Recover(_host.State);

    public void ResetAttempts() => _attempts.Reset();

    public Task CompleteCleanupAsync() => _cleanup.CompleteAsync();

    public FederatedJobSnapshot CreateSnapshot() =>
        JobViews.Snapshot(_host.State, Progress, _offers.Selected, _attempts.BlockedReason);

    /// <summary>Runs the step that the state requires. Failures are retried by the next tick or activation.</summary>
    public async Task AdvanceAsync(CancellationToken cancellationToken)
    {
        try
        {
            await RunPendingStepAsync(cancellationToken);
            if (_host.IsPublishDue)
            {
                // Publishing also waits for the database, so an outage here extends the open round too.
                if (_host.State.IsIn(RoundPhase.Open))
                    await _collector.CallDatabaseAsync(_host.State, _host.PublishAsync);
                else
                    await _host.PublishAsync();
            }
        }
        catch (Exception error)
        {
            _logger.LogAdvanceFailed(error, _host.Job, _host.State.Phase, _host.State.RoundPhase);
        }

        if (_host.State.Phase is not FederatedJobPhase.Running && _offers.IsOpen)
            _offers.Publish(null);
        _offers.Repeat();
        _cleanup.Begin();

        if (!_host.State.HasPendingSteps() && _offers.IsWithdrawn && _cleanup.IsComplete)
            _host.StopTimer();
    }

    /// <summary>Persists a new phase and immediately runs its first step.</summary>
    public async Task TransitionAsync(FederatedJobState next, CancellationToken cancellationToken)
    {
        await _host.CommitAsync(next);
        _attempts.Reset();
        await AdvanceAsync(cancellationToken);
    }

    private async Task RunPendingStepAsync(CancellationToken cancellationToken)
    {
        await _rollback.PauseIfNeededAsync(cancellationToken);

        var state = _host.State;
        if (state.CancelRequested && !RoundTransitions.IsEnded(state.Phase))
            await EndCancelledAsync(cancellationToken);
        else if (state.Phase is FederatedJobPhase.Preparing && state.Spec is not null)
            await PrepareAsync(state, cancellationToken);
        else if (RoundDecisions.HasUnregisteredWeights(state))
        {
            if (_attempts.TryBegin())
                _services.Work.Combine(RoundRequests.Combine(state) with { Made = state.Newest });
        }
        else if (state.Phase is FederatedJobPhase.Running)
            await AdvanceRoundAsync(state, cancellationToken);
    }

    /// <summary>Completes a requested cancellation. Idempotent.</summary>
    public async Task EndCancelledAsync(CancellationToken cancellationToken)
    {
        var state = _host.State;
        _services.Work.Abandon(_host.Job);
        if (state.Spec!.Model is { Start: null, Config: { } config })
            await _calls.CancelStartAsync(config, cancellationToken);

        var cancelled = await AbortRoundAsync(state, "The job was cancelled.");
        await EndAsync(cancelled, FederatedJobPhase.Cancelled, null);
    }

    /// <summary>Takes the next step towards a model: the statistics round, its dataset, the initial training, and the training graph.</summary>
    private async Task PrepareAsync(FederatedJobState state, CancellationToken cancellationToken)
    {
        if (state.NeedsStatistics())
        {
            await StartNextRoundAsync(
                state with
                {
                    Phase = FederatedJobPhase.Running,
                },
                cancellationToken
            );
            return;
        }

        if (!_attempts.TryBegin())
            return;

        try
        {
            if (!await _start.AdvanceAsync(cancellationToken))
                return;
        }
        catch (Exception error) when (WorkError.IsFinal(error))
        {
            await EndAsync(_host.State, FederatedJobPhase.Failed, error.Message);
            return;
        }

        state = _host.State;
        if (state.Spec!.Model is { Start: null, Features: null })
            await EndAsync(state, FederatedJobPhase.Succeeded, null);
        else
            _services.Work.Prepare(RoundRequests.Prepare(_host.Job, state));
    }

    private async Task AdvanceRoundAsync(
        FederatedJobState state,
        CancellationToken cancellationToken
    )
    {
        if (state.IsBetweenRounds())
        {
            if (state.OpenAt is not { } opening || Now >= opening)
                await StartNextRoundAsync(state, cancellationToken);
            return;
        }

        if (state.RoundPhase is RoundPhase.Open)
        {
            if (await _collector.CollectAsync(state, cancellationToken))
                await SealAsync(state, cancellationToken);
            else
                await _eligibility.RefreshAsync(cancellationToken);
            return;
        }

        if (!_attempts.TryBegin())
            return;

        if (state.RoundPhase is RoundPhase.Sealing)
            _collector.SealLeaves(state.Round!);
        else if (state.RoundPhase is RoundPhase.Combining)
            _services.Work.Combine(RoundRequests.Combine(state));
        else
            await RegisterAsync(state, cancellationToken);
    }

    private async Task RegisterAsync(FederatedJobState state, CancellationToken cancellationToken)
    {
        var result = state.Result!;
        IReadOnlyList<ModelVersionId> versions;
        try
        {
            versions = await _calls.RegisterAsync(state, cancellationToken);
        }
        catch (Exception error) when (error is InvalidInputException or ConflictException)
        {
            await FailJobAsync(state, $"the round's model was rejected: {error.Message}");
            return;
        }

        var decision = state.Spec!.Promotion is null
            ? null
            : await _calls.FindPromotionAsync(versions[0], cancellationToken);
        await SucceedAsync(
            state with
            {
                Promotion = decision,
            },
            result,
            versions,
            state.Last,
            cancellationToken
        );
    }

    private async Task CleanUpAsync(FederatedJobState state)
    {
        await _services.Cleanup.CleanUpAsync(state, _services.Options.KeepRounds);
        if (RoundTransitions.IsEnded(state.Phase))
            await _host.ReleaseAsync(state.Spec!);
    }
}
