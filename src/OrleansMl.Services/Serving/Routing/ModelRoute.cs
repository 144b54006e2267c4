namespace OrleansMl.Services.Serving.Routing;

/// <summary>One model's cache entry: an immutable snapshot, swapped atomically, and any refresh in progress.</summary>
internal sealed class ModelRoute
{
    private volatile RouteSnapshot? _current;
    private volatile bool _isWarming;

    public RouteSnapshot? Current
    {
        get => _current;
        set => _current = value;
    }

    /// <summary>Whether a newer snapshot is waiting for its versions to load. Until then the current one is used, regardless of age.</summary>
    public bool IsWarming
    {
        get => _isWarming;
        set => _isWarming = value;
    }

    /// <summary>Read and written under a lock on this.</summary>
    public Task<RouteSnapshot>? Refreshing { get; set; }
}
