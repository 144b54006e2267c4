using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Averaging;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Devices;

namespace OrleansMl.Federated.Jobs;

/// <summary>Tracks the current round's updates in memory, and decides when the round is full and when its deadline moves.</summary>
internal sealed class RoundProgress(TimeProvider time)
{
    private readonly Dictionary<int, int> _acceptedByLeaf = [];
    private readonly Dictionary<int, LeafResult> _sealed = [];
    private readonly HashSet<int> _finishedSecureLeaves = [];
    private bool _failedOver;
    private DateTimeOffset? _waitingSince;
    private bool _databaseUnavailable;
    private DateTimeOffset _reachableAt;
    private TimeSpan _deadlineExtension;

    public RoundDeviceReports DeviceReports { get; } = new();

    /// <summary>Why the previous round missed its quorum. Survives <see cref="Reset"/>, so that it is shown during the next round.</summary>
    public string? MissedQuorumMessage { get; set; }

    /// <summary>Why the open round cannot reach its quorum with the enrolled devices, or null.</summary>
    public string? Shortage { get; set; }

    /// <summary>The quorum of a round that opened now, or null if it is unknown.</summary>
    public int? NextQuorum { get; set; }

    /// <summary>Whether a round that opened now would admit the devices that this one bars as held out, or as not held out.</summary>
    public bool NextAdmitsAll { get; set; }

    /// <summary>Whether this round or the previous one was below its quorum at a deadline.</summary>
    public bool IsWaiting => _waitingSince is not null || MissedQuorumMessage is not null;

    public int Accepted => _acceptedByLeaf.Values.Sum();

    private DateTimeOffset Now => time.GetUtcNow();

    /// <summary>Starts tracking in a new activation.</summary>
    public void Recover(bool isOpen)
    {
        _failedOver = isOpen;
        // The state was just read, so any database outage is measured from now.
        _reachableAt = Now;
    }

    public void Reset()
    {
        _acceptedByLeaf.Clear();
        _sealed.Clear();
        DeviceReports.Clear();
        _finishedSecureLeaves.Clear();
        _databaseUnavailable = false;
        _failedOver = false;
        _waitingSince = null;
        Shortage = null;
        NextQuorum = null;
        NextAdmitsAll = false;
        _reachableAt = Now;
        _deadlineExtension = TimeSpan.Zero;
    }

    /// <summary>Records a leaf's running total. Reports can arrive out of order, so the highest one counts.</summary>
    public void Count(int leaf, int accepted) =>
        _acceptedByLeaf[leaf] = Math.Max(accepted, _acceptedByLeaf.GetValueOrDefault(leaf));

    /// <summary>Records that a leaf has finished secure aggregation. Returns false for a repeated report.</summary>
    public bool FinishSecureLeaf(int leaf) => _finishedSecureLeaves.Add(leaf);

    /// <summary>Checks whether the round has all its updates. Masked updates only count after the unmasking step.</summary>
    public bool IsFull(RoundPlan plan) =>
        plan.Plan.Secure is null
            ? Accepted >= plan.Size
            : _finishedSecureLeaves.Count == plan.Leaves;

    public bool IsSealed(int leaf) => _sealed.ContainsKey(leaf);

    /// <summary>Records a sealed leaf. Returns the results of all leaves, or null while some are missing.</summary>
    public IReadOnlyList<LeafResult>? AddSealed(RoundPlan plan, LeafResult leaf)
    {
        _sealed[leaf.Leaf] = leaf;
        return _sealed.Count < plan.Leaves
            ? null
            : [.. _sealed.Values.OrderBy(result => result.Leaf)];
    }

    public DateTimeOffset Deadline(FederatedJobState state) =>
        state.Round!.Deadline + _deadlineExtension;

    public bool IsOverdue(FederatedJobState state) => Now >= Deadline(state);

    /// <summary>Checks whether to probe the database, so that an outage is noticed before the round is sealed.</summary>
    public bool IsProbeDue(FederatedJobState state) =>
        IsOverdue(state) || Now - _reachableAt >= StepAttempts.RetryInterval;

    public void RecordDatabaseFailure() => _databaseUnavailable = true;

    /// <summary>Extends the deadline by the outage that this call ended, if any, and returns whether it did.</summary>
    public bool RecordDatabaseSuccess(DateTimeOffset began)
    {
        var lost = TimeSpan.Zero;
        if (_databaseUnavailable)
            lost = Now - _reachableAt;
        else if (Now - began >= StepAttempts.RetryInterval)
        {
            // The call succeeded, but the database client's own retries may have hidden an outage.
            lost = Now - began;
        }

        if (lost > TimeSpan.Zero)
        {
            _deadlineExtension += lost;
            _databaseUnavailable = false;
        }

        _reachableAt = Now;
        return lost > TimeSpan.Zero;
    }

    /// <summary>Gives an overdue round another period if it is below its quorum, may wait, and the next round would need as many updates.</summary>
    public bool TryExtend(FederatedJobState state, int selected)
    {
        var plan = state.Round!;
        var verdict = RoundClosingRule.Evaluate(Accepted, plan.Size, plan.Quorum, isLate: true);
        if (
            verdict is not RoundVerdict.Short
            || NextQuorum < plan.Quorum
            || NextAdmitsAll
            || !(state.IsBuffered() || _failedOver || MayWait(state, selected))
        )
            return false;

        // A buffered round stays open until it reaches its quorum. Any round is also extended once after a
        // failover, because the length of the outage and earlier extensions were lost with the previous
        // activation.
        _failedOver = false;
        _waitingSince = Now;
        _deadlineExtension += Now - Deadline(state) + state.Spec!.Cohort.Deadline;
        return true;
    }

    /// <summary>Explains that the job is waiting for devices, or returns null if it is not.</summary>
    public string? DescribeMissingDevices(FederatedJobState state)
    {
        if (!state.IsIn(RoundPhase.Open))
            return null;
        if (Shortage is not null && Accepted < state.Round!.Quorum)
            return Shortage;

        if (_waitingSince is not null && Accepted < state.Round!.Quorum)
            return $"{MissedQuorum.Introduce(state, DeviceReports)} round {state.Round.Round} has {Accepted} of the {state.Round.Quorum} required updates and needs more devices.{MissedQuorum.Explain(state, DeviceReports, selected: null, Accepted)}";
        return MissedQuorumMessage;
    }

    public int CountAccepted(FederatedJobState state)
    {
        if (state.Leaves.Count > 0)
            return state.Leaves.Sum(leaf => leaf.Updates);
        if (state.IsIn(RoundPhase.Open, RoundPhase.Sealing))
            return Accepted;
        return state.LastRound?.Accepted ?? 0;
    }

    public RoundOffer CreateOffer(FederatedJobState state) =>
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
            Reserves = state.Reserves,
            ReservesAt = state.ReservesAt,
            Timetable = state.Timetable,
            DeadlineSeconds = state.Spec!.Cohort.Deadline.TotalSeconds,
            PauseSeconds = state.Spec.Cohort.Pause.TotalSeconds,
        };

    /// <summary>
    /// Checks whether the round can wait for late devices, which is safe because its weights do not change meanwhile.
    /// It cannot if the cohort was sampled (members may never return), if a device already waits for the others to mask
    /// their updates, or if a change or pause is pending for the next round.
    /// </summary>
    private static bool MayWait(FederatedJobState state, int selected) =>
        state is { Members.IsEmpty: true, NextSpec: null, PauseRequested: false }
        && !state.Spec!.Stop.FailWithoutDevices
        && selected < (state.Spec.Secure is null ? state.Round!.Target : 1);
}
