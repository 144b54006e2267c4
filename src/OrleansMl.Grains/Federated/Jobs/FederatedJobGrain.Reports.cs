using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Federated;
using OrleansMl.Core.Federated.Rounds;
using OrleansMl.Services.Federated.Devices;
using OrleansMl.Services.Federated.Submission;
using OrleansMl.Services.Federated.Updates;

namespace OrleansMl.Grains.Federated.Jobs;

/// <summary>Handles reports from leaves and background work, and decides when the open round closes.</summary>
internal sealed partial class FederatedJobGrain
{
    private static readonly RoundPhase[] Closing =
    [
        RoundPhase.Sealing,
        RoundPhase.Combining,
        RoundPhase.Registering,
    ];
    private const string WaitingPrefix = "The job is waiting and will continue automatically:";
    private readonly Dictionary<int, int> _acceptedByLeaf = [];
    private readonly Dictionary<int, LeafResult> _sealed = [];
    private readonly RoundDeviceReports _deviceReports = new();
    private readonly HashSet<int> _finishedSecureLeaves = [];
    private bool _opened;
    private bool _needsRecount;
    private bool _failedOver;
    private DateTimeOffset? _waitingSince;
    private string? _missingDevicesMessage;
    private bool _databaseUnavailable;
    private string? _blockedReason;
    private DateTimeOffset _reachableAt;
    private TimeSpan _deadlineExtension;
    private MembershipVersion _recountMembership;

    private int Accepted => _acceptedByLeaf.Values.Sum();

    public async Task<RoundBrief?> GetRoundAsync(int round, CancellationToken cancellationToken)
    {
        var state = _state.Current;
        if (round == 0 && IsIn(state, Closing) && IsBuffered(state))
        {
            // A buffered update is never late: wait for the next buffer to open.
            return await _polls.WaitAsync(_changed.Task, RetryInterval, cancellationToken)
                ? await GetRoundAsync(round, cancellationToken)
                : null;
        }

        if (state.Round is not { } plan || state.Phase is not FederatedJobPhase.Running)
            return null;

        var isAvailable =
            round == 0
                ? state.RoundPhase is RoundPhase.Open
                : round == plan.Round && !RoundTransitions.IsOver(state.RoundPhase);
        if (!isAvailable)
            return null;

        return new RoundBrief
        {
            Plan = plan,
            Spec = state.Spec!,
            Template = state.Start!.Template(),
            Oldest = RoundPlans.Oldest(state.Spec!, plan.Round),
            PreviousBase = state.Bases.Count > 1 ? state.Bases[^2] : null,
            MedianNorm = state.Newest?.DeviceMetrics.GetValueOrDefault(LeafTotals.MedianNorm) ?? 0,
        };
    }

    public Task CountAsync(int round, int leaf, int accepted)
    {
        var state = _state.Current;
        if (state.Round?.Round != round || !IsIn(state, RoundPhase.Open, RoundPhase.Sealing))
            return Task.CompletedTask;

        _acceptedByLeaf[leaf] = Math.Max(accepted, _acceptedByLeaf.GetValueOrDefault(leaf));
        // This call interleaves with others, so the round is sealed in a separate turn.
        if (state.RoundPhase is RoundPhase.Open && IsFull(state.Round))
            ScheduleAdvance();
        return Task.CompletedTask;
    }

    public Task ThroughAsync(int round, int leaf)
    {
        var state = _state.Current;
        if (state.Round?.Round != round || !IsIn(state, RoundPhase.Open))
            return Task.CompletedTask;

        if (_finishedSecureLeaves.Add(leaf) && IsFull(state.Round))
            ScheduleAdvance();
        return Task.CompletedTask;
    }

    public Task CountDevicesAsync(int round, string from, DeviceCounts counts)
    {
        if (_state.Current.Round?.Round == round)
            _deviceReports.Take(from, counts);
        return Task.CompletedTask;
    }

    public async Task PreparedAsync(PreparedModel model, CancellationToken cancellationToken)
    {
        var state = _state.Current;
        if (state.Spec is null || state.Phase is not FederatedJobPhase.Preparing)
            return;

        // A resumed job keeps its current weights.
        var bases = state.Bases.Count > 0 ? state.Bases : [model.Base];
        await _references.AddAsync(
            Owner,
            [.. model.PackageFiles().Union([.. bases, model.Layout])],
            cancellationToken
        );
        LogPrepared(_logger, Job, model.Start, model.Elements);

        await StartNextRoundAsync(
            state with
            {
                Phase = FederatedJobPhase.Running,
                Start = model,
                Bases = bases,
            },
            cancellationToken
        );
    }

    public async Task SealedAsync(int round, LeafResult leaf, CancellationToken cancellationToken)
    {
        var state = _state.Current;
        if (state.Round?.Round != round || !IsIn(state, RoundPhase.Sealing))
            return;

        _sealed[leaf.Leaf] = leaf;
        if (_sealed.Count < state.Round.Leaves)
            return;

        var closed = state with { Leaves = [.. _sealed.Values.OrderBy(result => result.Leaf)] };
        var updates = closed.Leaves.Sum(result => result.Updates);
        _missingDevicesMessage = null;
        if (updates < state.Round.Quorum)
        {
            var error =
                closed.Leaves.Select(result => result.Failure).OfType<string>().FirstOrDefault()
                ?? $"only {updates} of the {state.Round.Quorum} required updates were received within {(state.SealedAt - state.Round.OpenedAt)?.TotalSeconds:0.#} s.";
            var counts = RoundDecisions.FailsWithoutDevices(RoundDecisions.Coming(state).Stop);
            if (!counts)
                _missingDevicesMessage =
                    $"{WaitingPrefix} too few devices took part in round {state.Round.Round}: {error}";
            await FailRoundAsync(closed, error, counts, cancellationToken);
        }
        else
            await TransitionAsync(
                closed with
                {
                    RoundPhase = RoundPhase.Combining,
                },
                cancellationToken
            );
    }

    public async Task CombinedAsync(
        int round,
        CombinedRound result,
        CancellationToken cancellationToken
    )
    {
        var state = _state.Current;
        if (state.Round?.Round != round)
            return;

        if (RoundDecisions.HasUnregisteredWeights(state))
        {
            // Ignore the result of a round that was abandoned in the meantime.
            if (result.Onnx is not null && result.Base == state.Newest?.Base)
                await RegisterFinalWeightsAsync(state, result, cancellationToken);
            return;
        }

        if (!IsIn(state, RoundPhase.Combining))
            return;

        await _references.AddAsync(Owner, RoundDecisions.Made(result), cancellationToken);
        // Without an ONNX file no version can be registered, so the job cannot end before the next round.
        var end = result.Onnx is null
            ? null
            : RoundDecisions.FindStopReason(state, result.Evaluations);
        var due =
            end is not null
            || (
                result.Onnx is not null
                && RoundDecisions.IsDue(RoundDecisions.Coming(state), state.Succeeded + 1)
            );

        if (due)
            await TransitionAsync(
                state with
                {
                    RoundPhase = RoundPhase.Registering,
                    Result = result,
                    Last = end,
                },
                cancellationToken
            );
        else
            await SucceedAsync(state, result, [], null, cancellationToken);
    }

    public Task HeldUpAsync(int round, string reason)
    {
        var state = _state.Current;
        if (
            round == 0
                ? state.Phase is FederatedJobPhase.Preparing
                : state.Round?.Round == round && IsIn(state, Closing)
        )
            _blockedReason = $"{WaitingPrefix} {reason}";
        return Task.CompletedTask;
    }

    public async Task RoundWorkFailedAsync(
        int round,
        string error,
        bool mayRetry,
        CancellationToken cancellationToken
    )
    {
        var state = _state.Current;
        var preparing =
            round == 0 && state is { Spec: not null, Phase: FederatedJobPhase.Preparing };
        var isLast = state.Round?.Round == round && RoundDecisions.HasUnregisteredWeights(state);
        if (
            !preparing
            && !isLast
            && (state.Round?.Round != round || !IsIn(state, RoundPhase.Combining))
        )
            return;

        LogWorkFailed(_logger, Job, round, error, mayRetry);
        if (mayRetry && ++_workFailures < _options.MaxWorkAttempts)
        {
            await HeldUpAsync(round, error);
            return;
        }

        if (preparing)
            await EndAsync(state, FederatedJobPhase.Failed, error);
        else if (isLast)
            await AbandonFinalWeightsAsync(state, error);
        else
            await FailRoundAsync(state, error, counts: true, cancellationToken);
    }

    /// <summary>Opens the round to devices and updates, and seals it when it is full or its deadline has passed.</summary>
    private async Task AdvanceOpenRoundAsync(
        FederatedJobState state,
        CancellationToken cancellationToken
    )
    {
        var plan = state.Round!;
        if (!_opened)
        {
            await CallDatabaseAsync(
                state,
                () => _ledger.OpenAsync(Job, plan.Round, plan.Leaves, cancellationToken)
            );
            _opened = true;
            _offers.Publish(CreateOffer(state));
        }

        if (_needsRecount)
        {
            await CallDatabaseAsync(state, () => RecountAsync(plan, cancellationToken));
            _needsRecount = false;
        }

        if (IsFull(plan))
        {
            await SealAsync(state, cancellationToken);
            return;
        }

        if (Now < Deadline(state) && Now - _reachableAt < RetryInterval)
            return;

        await CallDatabaseAsync(
            state,
            () => _ledger.FindSealedAsync(Job, plan.Round, cancellationToken)
        );
        if (plan.Plan.Secure is not null)
            for (var leaf = 0; leaf < plan.Leaves; leaf++)
                _ = Leaf(plan, leaf).ContinueAsync();

        // A leaf on a failed silo may have accepted updates that it never reported.
        if (_recountMembership != _membership.CurrentSnapshot.Version)
            await CallDatabaseAsync(state, () => RecountAsync(plan, cancellationToken));

        // Keep the round open until its deadline; secure aggregation has further steps even after all updates arrived.
        if (Now < Deadline(state))
            return;

        var verdict = RoundClosing.Judge(Accepted, plan.Size, plan.Quorum, isLate: true);
        if (verdict is RoundVerdict.Short && (IsBuffered(state) || _failedOver || MayWait(state)))
        {
            // A buffered round stays open until it reaches its quorum. Any round is also extended once after a
            // failover, because the length of the outage and earlier extensions were lost with the previous
            // activation.
            _failedOver = false;
            _waitingSince = Now;
            _deadlineExtension += Now - Deadline(state) + (plan.Deadline - plan.OpenedAt);
            _offers.Publish(CreateOffer(state));
        }
        else
            await SealAsync(state, cancellationToken);
    }

    /// <summary>
    /// Checks whether the round can wait for late devices, which is safe because its weights do not change meanwhile.
    /// It cannot if the cohort was sampled (members may never return), if secure aggregation needs all devices at once,
    /// or if a change or pause is pending for the next round.
    /// </summary>
    private bool MayWait(FederatedJobState state) =>
        state is { Members.IsEmpty: true, NextSpec: null, PauseRequested: false, Spec.Secure: null }
        && !RoundDecisions.FailsWithoutDevices(state.Spec.Stop)
        && _offers.Selected < state.Round!.Target;

    /// <summary>Explains that the job is waiting for devices, or returns null if it is not.</summary>
    private string? DescribeMissingDevices(FederatedJobState state)
    {
        if (!IsIn(state, RoundPhase.Open))
            return null;
        if (_waitingSince is not null && Accepted < state.Round!.Quorum)
            return $"{WaitingPrefix} round {state.Round.Round} has {Accepted} of the {state.Round.Quorum} required updates and needs more devices.";
        return _missingDevicesMessage;
    }

    /// <summary>Checks whether the round has all its updates. Masked updates only count after the unmasking step.</summary>
    private bool IsFull(RoundPlan plan) =>
        plan.Plan.Secure is null
            ? Accepted >= plan.Size
            : _finishedSecureLeaves.Count == plan.Leaves;

    private IRoundLeafGrain Leaf(RoundPlan plan, int leaf) =>
        GrainFactory.GetGrain<IRoundLeafGrain>(RoundLeaves.Key(Job, plan.Round, leaf));

    /// <summary>Calls the database and extends the round's deadline by any outage, during which no update could be accepted.</summary>
    private async Task CallDatabaseAsync(FederatedJobState state, Func<Task> call)
    {
        var began = Now;
        try
        {
            await call();
        }
        catch
        {
            _databaseUnavailable = true;
            throw;
        }

        var lost = TimeSpan.Zero;
        if (_databaseUnavailable)
            lost = Now - _reachableAt;
        else if (Now - began >= RetryInterval)
        {
            // The call succeeded, but the database client's own retries may have hidden an outage.
            lost = Now - began;
        }

        if (lost > TimeSpan.Zero)
        {
            _deadlineExtension += lost;
            _databaseUnavailable = false;
            if (_opened)
                _offers.Publish(CreateOffer(state));
        }

        _reachableAt = Now;
    }

    /// <summary>Recounts updates from the ledger, since reports to an earlier activation or from failed leaves are lost.</summary>
    private async Task RecountAsync(RoundPlan plan, CancellationToken cancellationToken)
    {
        var silos = _membership.CurrentSnapshot.Version;
        for (var leaf = 0; leaf < plan.Leaves; leaf++)
        {
            var count = 0;
            await foreach (
                var _ in _ledger.ReadAsync(
                    Job,
                    plan.Round,
                    leaf,
                    withData: false,
                    cancellationToken
                )
            )
                count++;
            _acceptedByLeaf[leaf] = Math.Max(count, _acceptedByLeaf.GetValueOrDefault(leaf));
        }

        _recountMembership = silos;
    }

    private async Task SealAsync(FederatedJobState state, CancellationToken cancellationToken)
    {
        if (!IsBuffered(state))
            _offers.Publish(null);
        await TransitionAsync(
            state with
            {
                RoundPhase = RoundPhase.Sealing,
                SealedAt = Now,
            },
            cancellationToken
        );
    }

    private void SealLeaves(RoundPlan plan)
    {
        for (var leaf = 0; leaf < plan.Leaves; leaf++)
            if (!_sealed.ContainsKey(leaf))
                _ = SealLeafAsync(Leaf(plan, leaf));
    }

    private async Task SealLeafAsync(IRoundLeafGrain leaf)
    {
        try
        {
            await leaf.SealAsync(CancellationToken.None);
        }
        catch (Exception error)
        {
            LogSealFailed(_logger, error, leaf.GetPrimaryKeyString());
        }
    }

    private DateTimeOffset Deadline(FederatedJobState state) =>
        state.Round!.Deadline + _deadlineExtension;

    private RoundOffer CreateOffer(FederatedJobState state) =>
        new()
        {
            // Exclude the time spent waiting for devices from the duration that paces them.
            Round = state.Round! with
            {
                OpenedAt = _waitingSince ?? state.Round.OpenedAt,
                Deadline = Deadline(state),
            },
            LabelSets = state.LabelSets,
            Members = state.Members,
            Oldest = RoundPlans.Oldest(state.Spec!, state.Round!.Round),
            PeriodSeconds = state.PeriodSeconds,
            Population = state.Population,
            Resting = RoundPlans.GetExcludedDevices(state),
        };

    private void ResetRoundTracking()
    {
        _acceptedByLeaf.Clear();
        _sealed.Clear();
        _deviceReports.Clear();
        _finishedSecureLeaves.Clear();
        _opened = false;
        _needsRecount = false;
        _databaseUnavailable = false;
        _failedOver = false;
        _waitingSince = null;
        _reachableAt = Now;
        _deadlineExtension = TimeSpan.Zero;
    }
}
