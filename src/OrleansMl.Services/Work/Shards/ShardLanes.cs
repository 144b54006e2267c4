namespace OrleansMl.Services.Work.Shards;

/// <summary>
/// Limits the shards that all jobs compute at once on this silo: one per core, and one per two cores while the silo serves online
/// predictions. Thread priorities would not do, because a pool thread inherits that of whichever thread starts it. Thread-safe.
/// </summary>
public sealed class ShardLanes(TimeProvider time)
{
    /// <summary>The priority of the predictions of jobs. It exceeds any model's number of levels and so maps to the lowest.</summary>
    public const int BulkPriority = 100;

    /// <summary>The most results that are being stored or fetched while a lane computes its next shard.</summary>
    internal const int MaxFinishing = 4;

    private static readonly TimeSpan QuietPeriod = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private TaskCompletionSource _released = NewSignal();
    private volatile bool _hasPredicted;
    private long? _predictedAt;
    private int _running;

    /// <summary>The most shards that run at once.</summary>
    public int Count { get; init; } = Environment.ProcessorCount;

    /// <summary>Notes an online prediction. It writes at most once per shard, so it costs the prediction path nothing.</summary>
    public void NotePrediction()
    {
        if (!_hasPredicted)
            _hasPredicted = true;
    }

    /// <summary>Waits for a free lane, and runs a shard in it.</summary>
    internal async Task<T> RunAsync<T>(Func<Task<T>> run, CancellationToken cancellationToken)
    {
        while (!TryEnter(out var released))
            await released.WaitAsync(cancellationToken);

        try
        {
            return await run();
        }
        finally
        {
            lock (_lock)
            {
                _running--;
                _released.SetResult();
                _released = NewSignal();
            }
        }
    }

    private static TaskCompletionSource NewSignal() =>
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    private bool TryEnter(out Task released)
    {
        lock (_lock)
        {
            released = _released.Task;
            if (_hasPredicted)
                _predictedAt = time.GetTimestamp();
            _hasPredicted = false;

            var isServing = _predictedAt is { } at && time.GetElapsedTime(at) < QuietPeriod;
            if (_running >= (isServing ? Math.Max(1, Count / 2) : Count))
                return false;

            _running++;
            return true;
        }
    }
}
