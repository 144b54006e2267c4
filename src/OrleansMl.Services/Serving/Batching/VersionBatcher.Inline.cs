using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Serving;
using OrleansMl.Core.Serving.Batching;

namespace OrleansMl.Services.Serving.Batching;

/// <content>Runs a request immediately on the caller's thread.</content>
internal sealed partial class VersionBatcher
{
    private bool TryBeginInline(int rows, IReadOnlyList<InferenceTensor> inputs, bool isDedicated)
    {
        lock (_gate)
        {
            if (_stopped)
                throw CreateStoppingError();
            if (_session.InlineVolume is not { } maxVolume || Rules.DelayTicks > 0)
                return false;

            // Dedicated threads may use all instances between them. Any other thread only runs inline when nothing else is running.
            var (maxTicks, maxRunning) = isDedicated
                ? (_maxDedicatedInlineTicks, Rules.Instances)
                : (_maxInlineTicks, 1);

            // Use the measured cost if there is one; otherwise the estimate from loading, which only measured single rows.
            var cost = _costs.Of(rows);
            if (
                cost > 0
                    ? cost > maxTicks
                    : InferenceVolume.Of(_session.Signature, inputs) > maxVolume
            )
                return false;

            // A run that is faster than a hand-off gains nothing from batching, so it runs inline regardless of other requests.
            var isQuick = cost > 0 && cost < _handOffTicks;
            // After a batch, its other callers are about to send their next requests, so the first to arrive is queued to batch with them.
            if (!isQuick && (_queue.Count > 0 || _running >= maxRunning || _lastRunWasBatched))
                return false;

            _running++;
            _runningRows += rows;
            return true;
        }
    }

    private BatchResult RunInline(
        IReadOnlyList<InferenceTensor> inputs,
        IReadOnlyList<string> outputs,
        int rows,
        long arrived
    )
    {
        try
        {
            var memory = new TensorMemory();
            var result = new BatchResult(_session.Run(inputs, outputs, memory), memory);
            var ended = _time.GetTimestamp();
            var spent = ended - arrived;

            _executor.RecordRun(1, rows, BatchClosing.Idle, 0, spent, 0);
            Counters.RecordSuccess(0, spent);
            _threads.AddInline(spent);
            BatchTraces.Write(BatchTraces.Caller, _version, 1, arrived, arrived, ended, _time);
            return result;
        }
        catch (Exception error) when (error is not InvalidInputException)
        {
            Counters.RecordFailure(_time.GetTimestamp() - arrived);
            throw;
        }
        finally
        {
            EndRun(rows);
        }
    }
}
