using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Serving.Batching;
using OrleansMl.Core.Serving.Statistics;

namespace OrleansMl.Services.Serving.Batching;

/// <summary>
/// Executes the requests to one model version on this silo. If the version is idle and known to be fast, a request runs inline on
/// the caller's thread. Otherwise it is queued for the inference threads, which run queued requests as one batch. Thread-safe.
/// </summary>
internal sealed partial class VersionBatcher : IInferenceWork, IDisposable
{
    // The approximate cost of handing a request to another thread. Faster runs are not worth handing off.
    private static readonly TimeSpan HandOffCost = TimeSpan.FromMicroseconds(50);

    // A longer inline run would block a thread that the silo needs for its own work.
    private static readonly TimeSpan MaxInlineTime = TimeSpan.FromMicroseconds(500);

    // The inline limit for a dedicated thread, which has recently read requests for this version only. It bounds the delay of any
    // other request that arrives on that thread.
    private static readonly TimeSpan MaxDedicatedInlineTime = TimeSpan.FromMilliseconds(4);

    private static int _lastId;

    // Shorter runs are not split across instances, because waking another thread would use up much of the gain.
    private static readonly TimeSpan MinSplitTime = TimeSpan.FromMicroseconds(250);

    // The timer resolution. A shorter delay would fire immediately and spin.
    private static readonly TimeSpan MinTimerDelay = TimeSpan.FromMilliseconds(1);

    // Timers cannot exceed 49 days, but a request's timeout can. A timer that fires early is set again.
    private static readonly TimeSpan MaxTimerDelay = TimeSpan.FromDays(1);

    // Request threads remember this id instead of a reference, so that they do not keep an unloaded version alive.
    private readonly int _id = Interlocked.Increment(ref _lastId);
    private readonly ModelVersionId _version;
    private readonly IInferenceSession _session;
    private readonly InferenceThreads _threads;
    private readonly BatchExecutor _executor;
    private readonly TimeProvider _time;
    private readonly bool _hasRows;
    private readonly long _handOffTicks;
    private readonly long _maxInlineTicks;
    private readonly long _maxDedicatedInlineTicks;
    private readonly long _minSplitTicks;
    private readonly FairShareAccount<IInferenceWork> _seat;
    private readonly Lock _gate = new();
    private readonly BatchQueue<BatchedCall> _queue = new();
    private readonly BatchCostTable _costs = new();
    private BatchRules _rules;
    private ITimer? _timer;
    private long _timerAt = long.MaxValue;
    private long _freeAt;
    private long _queueServedAt;
    private long _lastTicks;
    private int _running;
    private long _runningRows;
    private bool _lastRunWasBatched;
    private bool _stopped;

    public VersionBatcher(
        ModelVersionId version,
        IInferenceSession session,
        BatchRules rules,
        VersionCounters counters,
        InferenceThreads threads,
        TimeProvider time
    )
    {
        _version = version;
        _session = session;
        _rules = rules;
        Counters = counters;
        _threads = threads;
        _time = time;
        _executor = new(version, session, counters, RecordCost, time);

        _handOffTicks = (long)(HandOffCost.TotalSeconds * time.TimestampFrequency);
        _maxInlineTicks = (long)(MaxInlineTime.TotalSeconds * time.TimestampFrequency);
        _maxDedicatedInlineTicks = (long)(
            MaxDedicatedInlineTime.TotalSeconds * time.TimestampFrequency
        );
        _minSplitTicks = (long)(MinSplitTime.TotalSeconds * time.TimestampFrequency);

        _hasRows =
            session.Signature.Inputs is [{ Optional: false }, ..] inputs
            && inputs.All(input => input.Optional || input.Shape is [< 0, ..]);
        _seat = new FairShareAccount<IInferenceWork>(this);
    }

    public VersionCounters Counters { get; }

    public int Waiting => _queue.Count;

    public long ExpectedTicks => Volatile.Read(ref _lastTicks);

    public BatchRules Rules
    {
        get => Volatile.Read(ref _rules);
        set => Volatile.Write(ref _rules, value);
    }

    /// <summary>Runs a request whose inputs are already validated and in signature order.</summary>
    /// <exception cref="OverloadedException">The queue is full.</exception>
    /// <exception cref="UnavailableException">The request timed out, or cannot finish within its timeout.</exception>
    public ValueTask<BatchResult> RunAsync(
        IReadOnlyList<InferenceTensor> inputs,
        IReadOnlyList<string> outputs,
        InferenceParameters parameters,
        CancellationToken cancellationToken
    )
    {
        cancellationToken.ThrowIfCancellationRequested();
        var arrived = _time.GetTimestamp();
        var rows = _hasRows ? (int)Math.Clamp(inputs[0].Shape[0], 1, int.MaxValue) : 1;
        var isDedicated = RequestThread.Current?.IsDedicatedTo(_id) ?? false;

        var burst = RequestBurst.Current;
        if (burst is not null && !ShouldJoinBurst(rows, isDedicated))
            burst = null;
        if (burst is null && TryBeginInline(rows, inputs, isDedicated))
            return new(RunInline(inputs, outputs, rows, arrived));

        var call = new BatchedCall(
            inputs,
            outputs,
            BatchGroup.Of(_session.Signature, inputs, outputs),
            rows,
            Rules.LevelOf(parameters.Priority),
            arrived,
            Rules.DeadlineOf(arrived, parameters.TimeoutMicroseconds, _time.TimestampFrequency),
            ofBurst: burst is not null
        );
        return new(
            burst is null
                ? EnqueueAsync(call, cancellationToken)
                : JoinBurstAsync(burst, call, cancellationToken)
        );
    }

    /// <summary>Runs the next batch, on an inference thread.</summary>
    public void Run()
    {
        List<BatchedCall> batch = [];
        List<BatchedCall> expired = [];
        BatchClosing closing;
        lock (_gate)
        {
            var now = _time.GetTimestamp();
            if (!CanStartRun() || _queue.CloseAt(Rules, _costs, out var ended) > now)
            {
                // The rules may have changed since this run was scheduled, so requests that now wait for a fuller batch may need a timer.
                Schedule(now);
                return;
            }

            var maxRows = BatchPacing.MaxRowsOfNextRun(
                _queue.Rows,
                _running,
                Rules,
                _costs,
                _minSplitTicks
            );
            closing = _queue.Take(now, maxRows, batch, expired);
            if (closing == BatchClosing.Idle && ended is { } reason)
                closing = reason;
            else if (closing == BatchClosing.Full && maxRows < Rules.MaxRows)
                closing = BatchClosing.Divided;

            if (batch.Count > 0)
            {
                BeginRun(now, batch.Sum(call => call.Rows));
                _queueServedAt = now;
                _lastRunWasBatched = batch.Count > 1;
            }
            Schedule(now);
        }

        _executor.FailExpired(expired);
        if (batch.Count == 0)
            return;

        try
        {
            _executor.Execute(batch, closing);
        }
        finally
        {
            EndRun(batch.Sum(call => call.Rows));
        }
    }

    /// <summary>Fails all queued requests and rejects new ones.</summary>
    public void Dispose()
    {
        List<BatchedCall> queued = [];
        lock (_gate)
        {
            _stopped = true;
            _queue.Clear(queued);
            _timer?.Dispose();
        }
        foreach (var call in queued)
            _executor.Fail(call, CreateStoppingError());
    }

    private async Task<BatchResult> EnqueueAsync(
        BatchedCall call,
        CancellationToken cancellationToken
    )
    {
        try
        {
            AddToQueue(call);
        }
        catch
        {
            Counters.RecordFailure(_time.GetTimestamp() - call.ArrivedAt);
            throw;
        }
        return await WaitForResultAsync(call, cancellationToken);
    }

    private void AddToQueue(BatchedCall call)
    {
        lock (_gate)
        {
            Admit(call);
            if (_queue.Count == 0)
                _queueServedAt = call.ArrivedAt;
            _queue.Add(call);
            Schedule(call.ArrivedAt);
        }
    }

    private async Task<BatchResult> WaitForResultAsync(
        BatchedCall call,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await call.WaitAsync(cancellationToken);
        }
        catch (OperationCanceledException)
        {
            Counters.RecordFailure(_time.GetTimestamp() - call.ArrivedAt);
            throw;
        }
    }

    // Throws if the batcher is stopped, the queue is full or the request would miss its deadline. The caller must hold the lock.
    private void Admit(BatchedCall call)
    {
        if (_stopped)
            throw CreateStoppingError();
        if (_queue.Count >= Rules.QueueLimit)
            throw new OverloadedException(
                $"{Rules.QueueLimit} requests are already queued for model version {_version} on this silo; try again later."
            )
            {
                RetryAfter = EstimateDrainTime(call),
            };

        // An idle version admits every request. Otherwise an overestimated cost would never be measured again.
        if (call.Deadline == long.MaxValue || (_queue.Count == 0 && _running < Rules.Instances))
            return;

        var end = EstimateEnd(call, out var calls);
        if (end > call.Deadline)
            throw new UnavailableException(
                $"Model version {_version} cannot respond within the request's timeout of {_executor.Milliseconds(call.Deadline - call.ArrivedAt):0.###} ms. The queue has {calls} requests ahead of this one, and the response would take at least {_executor.Milliseconds(end - call.ArrivedAt):0.###} ms."
            )
            {
                RetryAfter = EstimateDrainTime(call),
                IsTimeout = true,
            };
    }

    // Estimates from the measured costs how long the queue takes to reach and run this request. The caller must hold the lock.
    private TimeSpan EstimateDrainTime(BatchedCall call)
    {
        var end = EstimateEnd(call, out _);
        return TimeSpan.FromMilliseconds(_executor.Milliseconds(end - call.ArrivedAt));
    }

    // The caller must hold the lock.
    private long EstimateEnd(BatchedCall call, out int callsAhead)
    {
        var (calls, rows) = _queue.Ahead(call.Priority);
        callsAhead = calls;
        return BatchAdmission.EarliestEnd(
            call.ArrivedAt,
            call.Rows,
            calls,
            rows,
            _running < Rules.Instances ? call.ArrivedAt : _freeAt,
            Rules,
            _costs
        );
    }

    /// <summary>Requests an inference thread if a batch can start, and sets the timer for the next batch close or deadline. The caller must hold the lock.</summary>
    private void Schedule(long now)
    {
        if (_queue.Count == 0)
            return;

        var closeAt = long.MaxValue;
        if (CanStartRun())
        {
            closeAt = _queue.CloseAt(Rules, _costs, out _);
            if (closeAt <= now)
            {
                _threads.Add(_seat);
                closeAt = long.MaxValue;
            }
        }
        SetTimer(now, Math.Min(closeAt, _queue.NextDeadline));
    }

    private void SetTimer(long now, long at)
    {
        if (at == long.MaxValue || at >= _timerAt || _stopped)
            return;

        _timerAt = at;
        var due = _time.GetElapsedTime(now, at);
        due = TimeSpan.FromTicks(Math.Clamp(due.Ticks, MinTimerDelay.Ticks, MaxTimerDelay.Ticks));
        if (_timer is null)
            _timer = _time.CreateTimer(
                static batcher => ((VersionBatcher)batcher!).OnTimer(),
                this,
                due,
                Timeout.InfiniteTimeSpan
            );
        else
            _timer.Change(due, Timeout.InfiniteTimeSpan);
    }

    private void OnTimer()
    {
        List<BatchedCall> expired = [];
        lock (_gate)
        {
            var now = _time.GetTimestamp();
            _timerAt = long.MaxValue;
            _queue.Expire(now, expired);
            Schedule(now);
        }
        _executor.FailExpired(expired);
    }

    // The caller must hold the lock. A request with a deadline never waits for a fuller batch.
    private bool CanStartRun() =>
        _running < Rules.Instances
        && (
            _running == 0
            || _queue.NextDeadline < long.MaxValue
            || BatchPacing.ShouldStartConcurrentRun(_queue.Rows, _runningRows, Rules, _costs)
        );

    private void BeginRun(long now, int rows)
    {
        _running++;
        _runningRows += rows;
        var ends = now + _costs.AtLeast(rows);
        // An estimate of when the first running batch ends; exact only if the last to start is the first to end.
        _freeAt = _running == 1 ? ends : Math.Min(_freeAt, ends);
    }

    private void EndRun(int rows)
    {
        lock (_gate)
        {
            _running--;
            _runningRows -= rows;
            if (_queue.Count > 0)
                Schedule(_time.GetTimestamp());
        }
    }

    private void RecordCost(int rows, long ticks)
    {
        Volatile.Write(ref _lastTicks, ticks);
        lock (_gate)
            _costs.Record(rows, ticks);
    }

    private static UnavailableException CreateStoppingError() =>
        new("This silo is stopping; use another silo.");
}
