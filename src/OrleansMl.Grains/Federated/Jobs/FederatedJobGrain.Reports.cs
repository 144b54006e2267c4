using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Federated;
using OrleansMl.Core.Rounds;
using OrleansMl.Services.Federated.Devices;
using OrleansMl.Services.Federated.Starting;
using OrleansMl.Services.Federated.Updates;

namespace OrleansMl.Grains.Federated.Jobs;

/// <summary>The open round: what leaves and long work report, and when it ends.</summary>
internal sealed partial class FederatedJobGrain
{
    private static readonly RoundPhase[] Closing =
    [
        RoundPhase.Sealing,
        RoundPhase.Combining,
        RoundPhase.Registering,
    ];
    private const string Waits = "The job is waiting and will continue automatically:";
    private readonly Dictionary<int, int> _counts = [];
    private readonly Dictionary<int, LeafResult> _sealed = [];
    private readonly ToldDevices _told = new();
    private readonly HashSet<int> _through = [];
    private bool _opened;
    private bool _recount;
    private bool _takenOver;
    private DateTimeOffset? _waitsSince;
    private string? _absence;
    private bool _away;
    private string? _heldUp;
    private DateTimeOffset _reachableAt;
    private TimeSpan _extension;
    private MembershipVersion _countedIn;

    private int Accepted => _counts.Values.Sum();

    public async Task<RoundBrief?> GetRoundAsync(int round, CancellationToken cancellationToken)
    {
        var state = _state.Current;
        if (round == 0 && IsIn(state, Closing) && IsBuffered(state))
        {
            // Updates of buffered rounds never come too late: the next buffer, about to open, takes them.
            return await _polls.WaitAsync(_changed.Task, RepeatAfter, cancellationToken)
                ? await GetRoundAsync(round, cancellationToken)
                : null;
        }
        return
            state.Round is { } plan
            && state.Phase is FederatedJobPhase.Running
            && (
                round == 0
                    ? state.RoundPhase is RoundPhase.Open
                    : round == plan.Round && !RoundTransitions.IsOver(state.RoundPhase)
            )
            ? new RoundBrief
            {
                Plan = plan,
                Spec = state.Spec!,
                Oldest = RoundPlans.Oldest(state.Spec!, plan.Round),
                PreviousBase = state.Bases.Count > 1 ? state.Bases[^2] : null,
                MedianNorm =
                    state.Newest?.DeviceMetrics.GetValueOrDefault(LeafFacts.MedianNorm) ?? 0,
            }
            : null;
    }

    public Task CountAsync(int round, int leaf, int accepted)
    {
        var state = _state.Current;
        if (state.Round?.Round != round || !IsIn(state, RoundPhase.Open, RoundPhase.Sealing))
            return Task.CompletedTask;
        _counts[leaf] = Math.Max(accepted, _counts.GetValueOrDefault(leaf));
        // This call interleaves with others: what follows from it is a call of its own.
        if (state.RoundPhase is RoundPhase.Open && IsFull(state.Round))
            Wake();
        return Task.CompletedTask;
    }

    public Task ThroughAsync(int round, int leaf)
    {
        var state = _state.Current;
        if (state.Round?.Round != round || !IsIn(state, RoundPhase.Open))
            return Task.CompletedTask;
        if (_through.Add(leaf) && IsFull(state.Round))
            Wake();
        return Task.CompletedTask;
    }

    public Task CountDevicesAsync(int round, string from, DeviceCounts counts)
    {
        if (_state.Current.Round?.Round == round)
            _told.Take(from, counts);
        return Task.CompletedTask;
    }

    public async Task PreparedAsync(PreparedModel model, CancellationToken cancellationToken)
    {
        var state = _state.Current;
        if (state.Spec is null || state.Phase is not FederatedJobPhase.Preparing)
            return;
        // A job that was resumed goes on with the weights that it has.
        var bases = state.Bases.Count > 0 ? state.Bases : [model.Base];
        await _references.AddAsync(Owner, [.. bases, model.Layout], cancellationToken);
        LogPrepared(_logger, Job, model.Start, model.Elements);
        await GoOnAsync(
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
        _absence = null;
        if (updates < state.Round.Quorum)
        {
            var error =
                closed.Leaves.Select(result => result.Failure).OfType<string>().FirstOrDefault()
                ?? $"only {updates} of the {state.Round.Quorum} required updates were received within {(state.SealedAt - state.Round.OpenedAt)?.TotalSeconds:0.#} s.";
            var counts = RoundDecisions.CountsAbsence(RoundDecisions.Coming(state).Stop);
            if (!counts)
                _absence =
                    $"{Waits} too few devices took part in round {state.Round.Round}: {error}";
            await FailRoundAsync(closed, error, counts, cancellationToken);
        }
        else
            await MoveAsync(closed with { RoundPhase = RoundPhase.Combining }, cancellationToken);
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
        if (RoundDecisions.HasWeightsLeft(state))
        {
            // Not what became of a round that was dropped meanwhile.
            if (result.Onnx is not null && result.Base == state.Newest?.Base)
                await RegisterLastAsync(state, result, cancellationToken);
            return;
        }
        if (!IsIn(state, RoundPhase.Combining))
            return;
        await _references.AddAsync(Owner, RoundDecisions.Made(result), cancellationToken);
        // Without a model file nobody knew that this could be the last: then the next round is.
        var end = result.Onnx is null ? null : RoundDecisions.FindEnd(state, result.Evaluations);
        var due =
            end is not null
            || (
                result.Onnx is not null
                && RoundDecisions.IsDue(RoundDecisions.Coming(state), state.Succeeded + 1)
            );
        if (due)
            await MoveAsync(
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
            _heldUp = $"{Waits} {reason}";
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
        var isLast = state.Round?.Round == round && RoundDecisions.HasWeightsLeft(state);
        if (
            !preparing
            && !isLast
            && (state.Round?.Round != round || !IsIn(state, RoundPhase.Combining))
        )
            return;
        LogWorkFailed(_logger, Job, round, error, mayRetry);
        if (mayRetry && ++_workFailures < _options.WorkTries)
        {
            await HeldUpAsync(round, error);
            return;
        }
        if (preparing)
            await EndAsync(state, FederatedJobPhase.Failed, error);
        else if (isLast)
            await GiveLastUpAsync(state, error);
        else
            await FailRoundAsync(state, error, counts: true, cancellationToken);
    }

    /// <summary>Opens the round to updates and devices, and ends it when it is full or its time is over.</summary>
    private async Task WatchAsync(FederatedJobState state, CancellationToken cancellationToken)
    {
        var plan = state.Round!;
        if (!_opened)
        {
            await ReachAsync(
                state,
                () => _ledger.OpenAsync(Job, plan.Round, plan.Leaves, cancellationToken)
            );
            _opened = true;
            _offers.Publish(Offer(state));
        }
        if (_recount)
        {
            await ReachAsync(state, () => RecountAsync(plan, cancellationToken));
            _recount = false;
        }
        if (IsFull(plan))
        {
            await SealAsync(state, cancellationToken);
            return;
        }
        if (Now < Deadline(state) && Now - _reachableAt < RepeatAfter)
            return;
        await ReachAsync(state, () => _ledger.FindSealedAsync(Job, plan.Round, cancellationToken));
        if (plan.Plan.Secure is not null)
            for (var leaf = 0; leaf < plan.Leaves; leaf++)
                _ = Leaf(plan, leaf).ContinueAsync();
        // A leaf that died with its silo may have taken more than it told of; nobody else would.
        if (_countedIn != _membership.CurrentSnapshot.Version)
            await ReachAsync(state, () => RecountAsync(plan, cancellationToken));
        // A masked round that has all its devices still has steps to go.
        if (Now < Deadline(state))
            return;
        var verdict = RoundClosing.Judge(Accepted, plan.Size, plan.Quorum, isLate: true);
        if (verdict is RoundVerdict.Short && (IsBuffered(state) || _takenOver || MayWait(state)))
        {
            // A buffer has no end but its size, and the deadline when enough came. Any round gets its time once more when its grain
            // died meanwhile: for how long devices reached nobody, and by how much the end had been moved, died with it.
            _takenOver = false;
            _waitsSince = Now;
            _extension += Now - Deadline(state) + (plan.Deadline - plan.OpenedAt);
            _offers.Publish(Offer(state));
        }
        else
            await SealAsync(state, cancellationToken);
    }

    /// <summary>
    /// Whether devices that come later may still make the round whole: its weights don't age meanwhile. Those that were drawn may be gone for
    /// good, masks need all at once, and a change or pause holds from the next round on.
    /// </summary>
    private bool MayWait(FederatedJobState state) =>
        state is { Members.IsEmpty: true, NextSpec: null, PauseRequested: false, Spec.Secure: null }
        && !RoundDecisions.CountsAbsence(state.Spec.Stop)
        && _offers.Selected < state.Round!.Target;

    /// <summary>Which devices a running job waits for; null: none.</summary>
    private string? FindAbsence(FederatedJobState state) =>
        !IsIn(state, RoundPhase.Open) ? null
        : _waitsSince is not null && Accepted < state.Round!.Quorum
            ? $"{Waits} round {state.Round.Round} has {Accepted} of the {state.Round.Quorum} required updates and needs more devices."
        : _absence;

    /// <summary>Whether nothing more is to come. Masked updates are of no use before their devices helped to unmask them.</summary>
    private bool IsFull(RoundPlan plan) =>
        plan.Plan.Secure is null ? Accepted >= plan.Size : _through.Count == plan.Leaves;

    private IRoundLeafGrain Leaf(RoundPlan plan, int leaf) =>
        GrainFactory.GetGrain<IRoundLeafGrain>(RoundLeaves.Key(Job, plan.Round, leaf));

    /// <summary>Calls the ledger. While it was away no update could count: the round's end moves by as long.</summary>
    private async Task ReachAsync(FederatedJobState state, Func<Task> call)
    {
        var began = Now;
        try
        {
            await call();
        }
        catch
        {
            _away = true;
            throw;
        }
        var lost =
            _away ? Now - _reachableAt
            // The database's own patience may outlast its absence: then the call went well, but took as long.
            : Now - began >= RepeatAfter ? Now - began
            : TimeSpan.Zero;
        if (lost > TimeSpan.Zero)
        {
            _extension += lost;
            _away = false;
            if (_opened)
                _offers.Publish(Offer(state));
        }
        _reachableAt = Now;
    }

    /// <summary>Counts what leaves told an earlier activation, or died before they told it.</summary>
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
            _counts[leaf] = Math.Max(count, _counts.GetValueOrDefault(leaf));
        }
        _countedIn = silos;
    }

    private async Task SealAsync(FederatedJobState state, CancellationToken cancellationToken)
    {
        if (!IsBuffered(state))
            _offers.Publish(null);
        await MoveAsync(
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

    private DateTimeOffset Deadline(FederatedJobState state) => state.Round!.Deadline + _extension;

    private RoundOffer Offer(FederatedJobState state) =>
        new()
        {
            // Devices are paced by how long a round takes, and not by how long it waited for them.
            Round = state.Round! with
            {
                OpenedAt = _waitsSince ?? state.Round.OpenedAt,
                Deadline = Deadline(state),
            },
            LabelSets = state.LabelSets,
            Members = state.Members,
            Oldest = RoundPlans.Oldest(state.Spec!, state.Round!.Round),
            PeriodSeconds = state.PeriodSeconds,
            Population = state.Population,
            Resting = RoundPlans.Resting(state),
        };

    private void ForgetRound()
    {
        _counts.Clear();
        _sealed.Clear();
        _told.Clear();
        _through.Clear();
        (_opened, _recount, _away, _takenOver, _waitsSince) = (false, false, false, false, null);
        _reachableAt = Now;
        _extension = TimeSpan.Zero;
    }
}
