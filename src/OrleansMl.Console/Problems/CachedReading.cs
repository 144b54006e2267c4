namespace OrleansMl.Console.Problems;

/// <summary>A reading that all viewers share for a while. A failed reading is not kept. Thread-safe.</summary>
internal sealed class CachedReading<T>(Func<Task<T>> read, TimeSpan lifetime, TimeProvider time)
{
    private readonly Lock _lock = new();
    private Task<T>? _reading;
    private long _startedAt;

    /// <summary>Returns the current reading. Canceling ends only this caller's wait.</summary>
    public Task<T> GetAsync(CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            var isUsable =
                _reading is { IsCompleted: false }
                || (
                    _reading is { IsCompletedSuccessfully: true }
                    && time.GetElapsedTime(_startedAt) < lifetime
                );
            if (!isUsable)
            {
                _reading = Task.Run(read, CancellationToken.None);
                _startedAt = time.GetTimestamp();
            }
            return _reading!.WaitAsync(cancellationToken);
        }
    }
}
