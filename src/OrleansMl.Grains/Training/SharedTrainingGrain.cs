using Orleans.Concurrency;
using Orleans.Placement;
using OrleansMl.Core.Averaging;
using OrleansMl.Core.Training.Distributed;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Training.Distributed;

namespace OrleansMl.Grains.Training;

/// <summary>Coordinates the slots of one data-parallel training attempt. Rounds close by the same rule as federated rounds.</summary>
[GrainType("shared-training")]
[PreferLocalPlacement]
[Immovable]
[Reentrant]
internal sealed class SharedTrainingGrain(LongPoll polls) : Grain, ISharedTraining
{
    // Must stay below the grain call timeout.
    private static readonly TimeSpan PollTimeout = TimeSpan.FromSeconds(10);
    private readonly HashSet<int> _participants = [];
    private readonly Dictionary<int, TrainingPart> _parts = [];
    private readonly Dictionary<int, SharedChange> _changes = [];
    private TaskCompletionSource _changed = CreateSignal();
    private SharedRound? _round;
    private bool _arePartsAssigned;
    private bool _hasEnded;

    public async Task<int> GatherAsync(int wanted, CancellationToken cancellationToken)
    {
        await WaitAsync(() => _participants.Count + 1 >= wanted, cancellationToken);
        return _participants.Count + 1;
    }

    public Task<int> AssignPartitionsAsync()
    {
        if (!_arePartsAssigned)
        {
            var partCount = _participants.Count + 1;
            foreach (var (place, i) in _participants.Order().Select((place, i) => (place, i)))
                _parts[place] = new TrainingPart(i + 1, partCount);
            _arePartsAssigned = true;
            SignalChange();
        }
        return Task.FromResult(_parts.Count + 1);
    }

    public Task OpenAsync(SharedRound round)
    {
        _round = round;
        _changes.Clear();
        SignalChange();
        return Task.CompletedTask;
    }

    public async Task<IReadOnlyList<SharedChange>?> CollectAsync(
        int round,
        bool isLate,
        CancellationToken cancellationToken
    )
    {
        if (!isLate)
            await WaitAsync(
                () => EvaluateRound(isLate: false) is RoundVerdict.Full,
                cancellationToken
            );
        if (EvaluateRound(isLate) is RoundVerdict.Open)
            return null;

        _participants.IntersectWith(_changes.Keys);
        return [.. _changes.Values.Where(change => change.Round == round)];
    }

    public Task EndAsync()
    {
        _hasEnded = true;
        SignalChange();
        return Task.CompletedTask;
    }

    public async Task<TrainingPart?> JoinAsync(int place, CancellationToken cancellationToken)
    {
        if (!_arePartsAssigned)
        {
            _participants.Add(place);
            SignalChange();
            await WaitAsync(() => _arePartsAssigned || _hasEnded, cancellationToken);
        }

        // A part count of 0 tells the caller that there is no work for it; null tells it to poll again.
        if (_hasEnded)
            return new TrainingPart(place, 0);
        if (!_arePartsAssigned)
            return null;
        return _parts.GetValueOrDefault(place) ?? new TrainingPart(place, 0);
    }

    public async Task<SharedRound?> NextAsync(
        int place,
        int after,
        CancellationToken cancellationToken
    )
    {
        await WaitAsync(() => _hasEnded || _round?.Round > after, cancellationToken);
        if (_hasEnded)
            return new SharedRound(0, 0, 0, default);
        if (_round is null || _round.Round <= after)
            return null;

        _participants.Add(place);
        return _round;
    }

    public Task<bool> SendAsync(SharedChange change)
    {
        if (_hasEnded || change.Round != _round?.Round)
            return Task.FromResult(false);

        _changes[change.Place] = change;
        SignalChange();
        return Task.FromResult(true);
    }

    public Task LeaveAsync(int place)
    {
        _participants.Remove(place);
        SignalChange();
        return Task.CompletedTask;
    }

    /// <summary>Decides whether the round can close. The leader's own update counts, so the quorum of one is always met.</summary>
    private RoundVerdict EvaluateRound(bool isLate) =>
        RoundClosingRule.Evaluate(
            _changes.Count + 1,
            _participants.Union(_changes.Keys).Count() + 1,
            quorum: 1,
            isLate
        );

    private Task WaitAsync(Func<bool> isDone, CancellationToken cancellationToken) =>
        polls.WaitAsync(isDone, () => _changed.Task, PollTimeout, cancellationToken);

    private void SignalChange()
    {
        var previous = _changed;
        _changed = CreateSignal();
        previous.TrySetResult();
    }

    private static TaskCompletionSource CreateSignal() =>
        new(TaskCreationOptions.RunContinuationsAsynchronously);
}
