namespace OrleansMl.Services.Serving.Routing;

/// <summary>One model's cache entry: an immutable snapshot, swapped atomically, and any refresh in progress.</summary>
internal sealed class ModelRoute
{
    private readonly Lock _swap = new();
    private volatile RouteSnapshot? _current;
    private int _warmUps;

    public RouteSnapshot? Current => _current;

    /// <summary>Whether a newer snapshot is waiting for its versions to load. Until then the current one is used, regardless of age.</summary>
    public bool IsWarming => Volatile.Read(ref _warmUps) > 0;

    /// <summary>Read and written under a lock on this.</summary>
    public Task<RouteSnapshot>? Refreshing { get; set; }

    /// <summary>The timestamp at which <see cref="Refreshing"/> began, under the same lock.</summary>
    public long RefreshStartedAt { get; set; }

    public void BeginWarming() => Interlocked.Increment(ref _warmUps);

    public void EndWarming() => Interlocked.Decrement(ref _warmUps);

    /// <summary>Makes a snapshot the current one, unless a later refresh has overtaken it. Returns the current one.</summary>
    public RouteSnapshot KeepNewer(RouteSnapshot snapshot)
    {
        lock (_swap)
        {
            if (_current is null || _current.FetchedAt <= snapshot.FetchedAt)
                _current = snapshot;
            return _current;
        }
    }
}
