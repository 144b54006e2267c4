namespace OrleansMl.Gateway.Operations;

/// <summary>Shares a read among all callers who ask for the same key while it runs or is fresh. Thread-safe.</summary>
/// <param name="isFresh">Checks whether a value of some age can still be used.</param>
internal sealed class SharedReads<TKey, TValue>(
    TimeProvider time,
    Func<TValue, TimeSpan, bool> isFresh
)
    where TKey : notnull
{
    private const int MaxEntries = 256;
    private readonly Lock _gate = new();
    private readonly Dictionary<TKey, (Task<TValue> Read, long StartedAt)> _entries = [];

    /// <summary>Returns the cached value, or reads it. The read is not canceled, since other callers may wait for it.</summary>
    public Task<TValue> GetAsync(
        TKey key,
        Func<Task<TValue>> read,
        CancellationToken cancellationToken
    )
    {
        lock (_gate)
        {
            if (_entries.TryGetValue(key, out var entry) && IsUsable(entry))
                return entry.Read.WaitAsync(cancellationToken);

            foreach (var (stale, _) in _entries.Where(each => !IsUsable(each.Value)).ToList())
                _entries.Remove(stale);
            if (_entries.Count >= MaxEntries)
                _entries.Remove(_entries.MinBy(each => each.Value.StartedAt).Key);

            var started = Task.Run(read, CancellationToken.None);
            _entries[key] = (started, time.GetTimestamp());
            return started.WaitAsync(cancellationToken);
        }
    }

    private bool IsUsable((Task<TValue> Read, long StartedAt) entry) =>
        !entry.Read.IsCompleted
        || (
            entry.Read.IsCompletedSuccessfully
            && isFresh(entry.Read.Result, time.GetElapsedTime(entry.StartedAt))
        );
}
