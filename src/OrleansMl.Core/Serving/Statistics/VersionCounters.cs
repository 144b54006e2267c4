using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Serving.Batching;
using OrleansMl.Core.Serving.Traffic;

namespace OrleansMl.Core.Serving.Statistics;

/// <summary>
/// A version's serving counters on this silo. Updated on the hot path under a brief lock, once per batch and once per request. Times are in
/// clock ticks. Thread-safe.
/// </summary>
public sealed class VersionCounters(ModelVersionId version, TimeProvider time)
{
    private readonly Lock _gate = new();
    private readonly RecentWindow _recent = new(time.TimestampFrequency);
    private Sum _success;
    private Sum _fail;
    private Sum _queue;
    private Sum _input;
    private Sum _infer;
    private Sum _output;
    private Sum _cacheHit;
    private Sum _cacheMiss;
    private long _rows;
    private long _executions;
    private long _usedAt;
    private RunSums[] _runs = [];
    private long[] _closed = [];
    private long[]? _uncollectedLatencies;
    private long _uncollectedFailures;
    private long _uncollectedRejections;
    private string? _lastRejection;

    public ModelVersionId Version { get; } = version;

    /// <summary>The clock timestamp of the last use; 0 if never used.</summary>
    internal long UsedAt => Volatile.Read(ref _usedAt);

    /// <summary>Records a successful batch of one or more requests.</summary>
    /// <param name="closing">Why the batch was closed.</param>
    /// <param name="input">The time spent assembling inputs.</param>
    /// <param name="infer">The time spent running the model.</param>
    /// <param name="output">The time spent splitting outputs among the requests.</param>
    public void RecordExecution(
        int calls,
        int rows,
        BatchClosing closing,
        long input,
        long infer,
        long output
    )
    {
        var at = BatchSizes.ClassOf(rows);
        lock (_gate)
        {
            _executions++;
            _rows += rows;
            _input.Add(calls, input * calls);
            _infer.Add(calls, infer * calls);
            _output.Add(calls, output * calls);
            if (at >= _runs.Length)
                Array.Resize(ref _runs, at + 1);
            ref var run = ref _runs[at];
            run.Count++;
            run.Input += input;
            run.Infer += infer;
            run.Output += output;
            if ((int)closing >= _closed.Length)
                Array.Resize(ref _closed, (int)closing + 1);
            _closed[(int)closing]++;
        }
    }

    /// <summary>Records a successful request.</summary>
    /// <param name="queued">The time spent queued.</param>
    /// <param name="total">The time from arrival to response.</param>
    public void RecordSuccess(long queued, long total)
    {
        lock (_gate)
        {
            _queue.Add(1, queued);
            Succeeded(total);
        }
    }

    /// <summary>Records a failed request.</summary>
    /// <param name="total">The time from arrival to failure.</param>
    public void RecordFailure(long total)
    {
        lock (_gate)
        {
            _fail.Add(1, total);
            _usedAt = time.GetTimestamp();
            _recent.RecordFailure(_usedAt);
            _uncollectedFailures++;
        }
    }

    /// <summary>Records a request that was rejected as invalid.</summary>
    /// <param name="reason">The reason in words.</param>
    public void RecordRejection(string reason)
    {
        lock (_gate)
        {
            _usedAt = time.GetTimestamp();
            _recent.RecordRejection(_usedAt);
            _uncollectedRejections++;
            _lastRejection = reason;
        }
    }

    /// <param name="total">The lookup time, which is the request's whole latency.</param>
    public void CacheHit(int rows, long total)
    {
        lock (_gate)
        {
            _rows += rows;
            _cacheHit.Add(1, total);
            Succeeded(total);
        }
    }

    /// <param name="spent">The time spent on the lookup and on storing the response.</param>
    public void CacheMiss(long spent)
    {
        lock (_gate)
            _cacheMiss.Add(1, spent);
    }

    /// <summary>Batches closed, by reason.</summary>
    public long Closed(BatchClosing closing)
    {
        lock (_gate)
            return (int)closing < _closed.Length ? _closed[(int)closing] : 0;
    }

    /// <summary>Returns the batch count per size bucket, keyed by the bucket's upper bound.</summary>
    public IReadOnlyList<(int Size, long Runs)> Sizes()
    {
        lock (_gate)
            return
            [
                .. _runs
                    .Select((run, at) => (BatchSizes.LargestOf(at), run.Count))
                    .Where(sized => sized.Count > 0),
            ];
    }

    /// <summary>Returns the requests since the previous call, or null if there were none. Only the history's sampler may call this.</summary>
    public RequestCounts? Collect()
    {
        lock (_gate)
        {
            if (_uncollectedLatencies is null && _uncollectedFailures + _uncollectedRejections == 0)
                return null;

            var lastAt = time.GetUtcNow() - time.GetElapsedTime(_usedAt);
            var counts = new RequestCounts(
                _uncollectedLatencies ?? [],
                _uncollectedFailures,
                lastAt
            )
            {
                Rejected = _uncollectedRejections,
            };
            _uncollectedRejections = 0;
            _uncollectedLatencies = null;
            _uncollectedFailures = 0;
            return counts;
        }
    }

    public VersionStatistics Read()
    {
        lock (_gate)
        {
            var recent = _recent.Read(time.GetTimestamp());
            return new VersionStatistics
            {
                Version = Version,
                LastInferenceMilliseconds =
                    _usedAt == 0
                        ? 0
                        : (
                            time.GetUtcNow() - time.GetElapsedTime(_usedAt)
                        ).ToUnixTimeMilliseconds(),
                InferenceCount = _rows,
                ExecutionCount = _executions,
                Success = Of(_success),
                Fail = Of(_fail),
                Queue = Of(_queue),
                ComputeInput = Of(_input),
                ComputeInfer = Of(_infer),
                ComputeOutput = Of(_output),
                CacheHit = Of(_cacheHit),
                CacheMiss = Of(_cacheMiss),
                Recent = recent with
                {
                    LastRejection = recent.Rejected > 0 ? _lastRejection : null,
                },
                Batches =
                [
                    .. _runs
                        .Select((run, at) => (Run: run, Size: BatchSizes.LargestOf(at)))
                        .Where(sized => sized.Run.Count > 0)
                        .Select(sized => new BatchStatistics
                        {
                            BatchSize = sized.Size,
                            ComputeInput = Of(sized.Run.Count, sized.Run.Input),
                            ComputeInfer = Of(sized.Run.Count, sized.Run.Infer),
                            ComputeOutput = Of(sized.Run.Count, sized.Run.Output),
                        }),
                ],
            };
        }
    }

    private void Succeeded(long total)
    {
        _success.Add(1, total);
        _usedAt = time.GetTimestamp();

        var bucket = LatencyHistogram.Bucket(total / (double)time.TimestampFrequency);
        _recent.RecordSuccess(_usedAt, total, bucket);
        (_uncollectedLatencies ??= new long[LatencyHistogram.Buckets])[bucket]++;
    }

    private DurationStatistics Of(Sum sum) => Of(sum.Count, sum.Ticks);

    private DurationStatistics Of(long count, long ticks) =>
        new(count, (long)(ticks * (1e9 / time.TimestampFrequency)));

    private struct Sum
    {
        public long Count { get; private set; }

        public long Ticks { get; private set; }

        public void Add(long count, long ticks)
        {
            Count += count;
            Ticks += ticks;
        }
    }

    private struct RunSums
    {
        public long Count { get; set; }

        public long Input { get; set; }

        public long Infer { get; set; }

        public long Output { get; set; }
    }
}
