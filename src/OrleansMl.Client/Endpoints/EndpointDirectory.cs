using Microsoft.Extensions.Logging;

namespace OrleansMl.Client.Endpoints;

/// <summary>
/// Tracks a cluster's changing endpoints and selects the one to call. The list is refreshed in the background when a call finds it stale,
/// and immediately after a failure. Instances are thread-safe.
/// </summary>
internal sealed partial class EndpointDirectory : IDisposable
{
    // Minimum interval between refreshes after a failure.
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly Uri[] _configured;
    private readonly IEndpointSource? _source;
    private readonly TimeSpan _interval;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly CancellationTokenSource _disposed = new();
    private readonly Lock _gate = new();
    private volatile Uri[] _endpoints;
    private volatile bool _hasResponded;
    private Uri _current;
    private long? _queriedAt;
    private bool _isDisposed;
    private Task _refresh = Task.CompletedTask;

    public EndpointDirectory(
        IReadOnlyList<Uri> configured,
        IEndpointSource? source,
        TimeSpan interval,
        TimeProvider time,
        ILogger logger
    )
    {
        _configured = [.. configured.Select(Base).Distinct()];
        _source = source;
        _interval = interval;
        _time = time;
        _logger = logger;
        _endpoints = _configured;
        _current = _configured[0];
    }

    /// <summary>The current refresh of the endpoint list, or the last refresh if none is running.</summary>
    public Task Refreshing
    {
        get
        {
            lock (_gate)
                return _refresh;
        }
    }

    public int Count => _endpoints.Length;

    /// <summary>The endpoint that calls go to until it fails.</summary>
    public Uri Current
    {
        get
        {
            RefreshAfter(_interval);
            lock (_gate)
                return _current;
        }
    }

    /// <summary>Returns the endpoints for a call that starts now.</summary>
    public IReadOnlyList<Uri> Begin()
    {
        RefreshAfter(_interval);
        return _endpoints;
    }

    /// <summary>Records that an endpoint has responded, which shows that the cluster exists.</summary>
    public void RecordResponse()
    {
        if (!_hasResponded)
            _hasResponded = true;
    }

    /// <summary>Returns whether a failure indicates an outage, as opposed to a rate limit or a cluster that was never started.</summary>
    public bool IsOutage(CallFailure failure) =>
        failure is CallFailure.Away or CallFailure.Lost
        || (failure is CallFailure.NotSent && _hasResponded);

    /// <summary>Fails over to the next endpoint, unless another caller already did.</summary>
    public void TurnFrom(Uri endpoint)
    {
        lock (_gate)
        {
            var at = Array.IndexOf(_endpoints, endpoint);
            if (at >= 0 && _current == endpoint)
                _current = _endpoints[(at + 1) % _endpoints.Length];
        }
        RefreshAfter(Pause);
    }

    // Two clients may share this instance.
    public void Dispose()
    {
        lock (_gate)
        {
            if (_isDisposed)
                return;
            _isDisposed = true;
        }
        _disposed.Cancel();
        _disposed.Dispose();
    }

    // A relative path is appended only to a base that ends in a slash; else it would replace the base's last segment.
    private static Uri Base(Uri endpoint) =>
        endpoint.AbsoluteUri.EndsWith('/') ? endpoint : new Uri(endpoint.AbsoluteUri + "/");

    private void RefreshAfter(TimeSpan age)
    {
        if (_source is null)
            return;
        lock (_gate)
        {
            if (
                !_refresh.IsCompleted
                || _isDisposed
                || (_queriedAt is { } at && _time.GetElapsedTime(at) < age)
            )
                return;
            _queriedAt = _time.GetTimestamp();
            var token = _disposed.Token;
            // Run on the thread pool, since a lookup may block before it becomes asynchronous.
            _refresh = Task.Run(() => RefreshAsync(_source, token), CancellationToken.None);
        }
    }

    private async Task RefreshAsync(IEndpointSource source, CancellationToken cancellationToken)
    {
        try
        {
            Uri[] known;
            lock (_gate)
                known = [_current, .. _endpoints, .. _configured];
            var found = await source.ListAsync([.. known.Distinct()], cancellationToken);
            if (found.Count > 0)
                Take([.. found.Select(Base).Distinct()]);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The client was disposed.
        }
        catch (Exception e)
        {
            // Keep using the current list.
            LogFailed(e);
        }
    }

    private void Take(Uri[] found)
    {
        lock (_gate)
        {
            if (found.SequenceEqual(_endpoints))
                return;
            _endpoints = found;
            if (!found.Contains(_current))
                _current = found[0];
        }
        LogChanged(string.Join(", ", found.Select(e => e.GetLeftPart(UriPartial.Authority))));
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "The endpoints are now {Endpoints}.")]
    private partial void LogChanged(string endpoints);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The endpoints could not be looked up.")]
    private partial void LogFailed(Exception exception);
}
