using OrleansMl.Core.Operations;

namespace OrleansMl.Federated.Simulation;

/// <summary>
/// Hands a simulation's devices to whichever slots are ready, as they have capacity. A fast slot thus runs more devices, and the others
/// take over from a lost one. Thread-safe.
/// </summary>
internal sealed class SlotQueue(TimeProvider time)
{
    /// <summary>How far a slot looks into the queue for a device whose frozen features it has cached.</summary>
    private const int Lookahead = 64;

    private static readonly TimeSpan PauseAfterFailure = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, ReadySlot> _slots = new(StringComparer.Ordinal);
    private readonly Dictionary<int, ReadySlot> _lastSlots = [];
    private readonly List<Waiter> _waiting = [];
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _users;
    private volatile bool _isPreparing;

    /// <summary>The number of slots that are ready.</summary>
    public int Count
    {
        get
        {
            lock (_lock)
                return _slots.Count;
        }
    }

    /// <summary>Adds, replaces or, with null, removes a task's slot.</summary>
    public void Set(string task, SimulationSlotState? state) =>
        Change(() =>
        {
            if (state is null)
                _slots.Remove(task);
            else if (_slots.GetValueOrDefault(task)?.State != state)
                _slots[task] = new ReadySlot(task, state);
        });

    /// <summary>Records whether the job is preparing its model, for which it needs a slot itself.</summary>
    public void SetPreparing(bool isPreparing) => Change(() => _isPreparing = isPreparing);

    /// <summary>Waits until a slot is needed.</summary>
    public Task WaitForDemandAsync(CancellationToken cancellationToken) =>
        WaitAsync(() => _users > 0, cancellationToken);

    /// <summary>Waits until no slot has been needed for some time, or the job needs one.</summary>
    public async Task WaitUntilIdleAsync(TimeSpan period, CancellationToken cancellationToken)
    {
        do await WaitAsync(() => _users == 0, cancellationToken);
        while (
            await TimedWait.ForAsync(
                WaitAsync(() => _users > 0 || _isPreparing, cancellationToken),
                period,
                time,
                cancellationToken
            ) && !_isPreparing
        );
    }

    /// <summary>Asks for slots, and waits for the first.</summary>
    public async Task WaitForSlotAsync(CancellationToken cancellationToken)
    {
        Change(() => _users++);
        try
        {
            await WaitAsync(() => _slots.Count > 0, cancellationToken);
        }
        finally
        {
            Change(() => _users--);
        }
    }

    /// <summary>Waits for a device's turn on a slot. A cancelled wait ends the simulation's attempt, so it leaves the queue as it is.</summary>
    /// <param name="waitsForPeers">Whether the device cannot finish until the round's others have started, as in secure aggregation.</param>
    public Task<ReadySlot> AcquireAsync(
        int device,
        bool waitsForPeers,
        CancellationToken cancellationToken
    )
    {
        var waiter = new Waiter(device, waitsForPeers);
        Change(() =>
        {
            _users++;
            _waiting.Add(waiter);
        });
        return waiter.Turn.Task.WaitAsync(cancellationToken);
    }

    /// <summary>Ends a device's turn. After a failure the slot pauses, so that the device goes to another.</summary>
    public void Release(ReadySlot slot, bool hasFailed)
    {
        Change(() =>
        {
            _users--;
            slot.Load--;
            slot.Failures += hasFailed ? 1 : 0;
        });
        if (hasFailed)
            _ = ResumeLaterAsync(slot);
    }

    private async Task ResumeLaterAsync(ReadySlot slot)
    {
        await Task.Delay(PauseAfterFailure, time);
        Change(() => slot.Failures--);
    }

    private async Task WaitAsync(Func<bool> condition, CancellationToken cancellationToken)
    {
        while (true)
        {
            Task changed;
            lock (_lock)
            {
                if (condition())
                    return;
                changed = _changed.Task;
            }
            await changed.WaitAsync(cancellationToken);
        }
    }

    private void Change(Action change)
    {
        lock (_lock)
        {
            change();
            Dispatch();
            _changed.SetResult();
            _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
        }
    }

    private void Dispatch()
    {
        while (_waiting.Count > 0 && FindSlot(_waiting[0].WaitsForPeers) is { } slot)
        {
            var cached = _waiting.FindIndex(0, Math.Min(Lookahead, _waiting.Count), each =>
                _lastSlots.GetValueOrDefault(each.Device) == slot
            );
            var waiter = _waiting[Math.Max(0, cached)];
            _waiting.RemoveAt(Math.Max(0, cached));
            _lastSlots[waiter.Device] = slot;
            slot.Load++;
            waiter.Turn.SetResult(slot);
        }
    }

    // One device more than a slot has threads, so that it trains while another transfers its weights.
    private ReadySlot? FindSlot(bool ignoresCapacity) =>
        _slots
            .Values.Where(slot =>
                slot.Failures == 0 && (ignoresCapacity || slot.Load <= slot.State.Threads)
            )
            .MinBy(slot => (double)slot.Load / slot.State.Threads);

    private sealed record Waiter(int Device, bool WaitsForPeers)
    {
        public TaskCompletionSource<ReadySlot> Turn { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
