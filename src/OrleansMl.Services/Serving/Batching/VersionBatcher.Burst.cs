using OrleansMl.Core.Serving.Batching;

namespace OrleansMl.Services.Serving.Batching;

/// <content>Runs a burst (the requests that one thread read at the same time) as a batch on that thread, without queueing.</content>
internal sealed partial class VersionBatcher
{
    /// <summary>Runs the requests of a burst on the thread that read them. Their continuations also run on this thread.</summary>
    public void Run(List<BatchedCall> calls)
    {
        if (!TryReserveBurstRun(calls, out var holdsInstance))
        {
            foreach (var call in calls)
                EnqueueOrFail(call);
            return;
        }

        var batch = new List<BatchedCall>(calls.Count);
        List<BatchedCall>? expired = null;
        for (var first = 0; first < calls.Count; )
        {
            batch.Clear();
            var now = _time.GetTimestamp();
            var group = calls[first].Group;
            var rows = 0;

            // Usually all requests have the same shape. A different shape starts the next batch.
            for (; first < calls.Count; first++)
            {
                var call = calls[first];
                if (
                    batch.Count > 0
                    && (rows + call.Rows > Rules.MaxRows || !call.Group.Equals(group))
                )
                    break;
                if (!call.TryTake())
                    continue;
                if (call.Deadline <= now)
                {
                    (expired ??= []).Add(call);
                    continue;
                }
                group = call.Group;
                rows += call.Rows;
                batch.Add(call);
            }
            if (batch.Count == 0)
                continue;

            lock (_gate)
            {
                if (holdsInstance)
                    _running--;
                holdsInstance = false;
                BeginRun(now, rows);
            }

            try
            {
                _executor.Execute(
                    batch,
                    first == calls.Count ? BatchClosing.Idle : BatchClosing.Full
                );
            }
            finally
            {
                _threads.AddInline(_time.GetTimestamp() - now);
                EndRun(rows);
            }
        }

        // Every request was cancelled or expired, so release the reserved instance.
        if (holdsInstance)
            EndRun(0);
        if (expired is not null)
            _executor.FailExpired(expired);
    }

    // Fast requests always join: as a batch they block the thread's sockets no longer than one by one, and finish before another thread
    // could wake up. Slower ones only join on a dedicated thread, which reads, runs and responds without a context switch.
    private bool ShouldJoinBurst(int rows, bool isDedicated)
    {
        if (!_hasRows || _session.InlineVolume is null)
            return false;
        lock (_gate)
        {
            if (_stopped)
                throw CreateStoppingError();

            var cost = _costs.Of(rows);
            return cost > 0
                && cost < (isDedicated ? _maxDedicatedInlineTicks : _handOffTicks)
                && Rules.DelayTicks == 0
                && rows < Rules.MaxRows;
        }
    }

    // Returns whether the burst may run on this thread. A slower run reserves its instance under the same lock that finds it free.
    private bool TryReserveBurstRun(List<BatchedCall> calls, out bool holdsInstance)
    {
        holdsInstance = false;
        lock (_gate)
        {
            if (calls.TrueForAll(call => _costs.Of(call.Rows) < _handOffTicks))
                return true;

            var rows = calls.Sum(call => call.Rows);
            var cost = _costs.AtLeast(rows);
            var now = _time.GetTimestamp();
            // Bursts must not starve queued requests: once the queue has waited as long as the inline limit, it goes first.
            holdsInstance =
                (_queue.Count == 0 || now - _queueServedAt < _maxDedicatedInlineTicks)
                && _running < Rules.Instances
                && rows <= Rules.MaxRows
                && cost < _maxDedicatedInlineTicks
                && calls.TrueForAll(call =>
                    now + cost <= call.Deadline && call.Group.Equals(calls[0].Group)
                );
            if (holdsInstance)
                _running++;
            return holdsInstance;
        }
    }

    /// <summary>Hands a request of a burst over to the inference threads.</summary>
    private void EnqueueOrFail(BatchedCall call)
    {
        try
        {
            AddToQueue(call);
        }
        catch (Exception error)
        {
            if (call.TryTake())
                _executor.Fail(call, error);
        }
    }

    private Task<BatchResult> JoinBurstAsync(
        RequestBurst burst,
        BatchedCall call,
        CancellationToken cancellationToken
    )
    {
        BurstBatch? ownBatch = null;
        foreach (var work in burst.Work)
        {
            if (work is BurstBatch batch && batch.Batcher == this)
                ownBatch = batch;
        }
        if (ownBatch is null)
        {
            ownBatch = new BurstBatch(this);
            burst.Add(ownBatch);
        }

        ownBatch.Calls.Add(call);
        return WaitForResultAsync(call, cancellationToken);
    }
}
