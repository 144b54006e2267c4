namespace OrleansMl.Devices;

/// <summary>
/// Runs a device's calls off the UI thread, and owns the resources that they use. Disposal waits for the last call without blocking,
/// because freeing a native session that is still running would crash the app.
/// </summary>
internal sealed class BackgroundCalls(IReadOnlyList<IDisposable> resources) : IDisposable
{
    private readonly CancellationTokenSource _stopping = new();
    private readonly Lock _lock = new();
    private bool _isDisposed;

    // The calls in progress, plus one until disposal.
    private int _users = 1;

    public async Task<T> RunAsync<T>(
        Func<CancellationToken, Task<T>> call,
        CancellationToken cancellationToken
    )
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, typeof(Device));
            _users++;
        }

        try
        {
            using var linked = CancellationTokenSource.CreateLinkedTokenSource(
                cancellationToken,
                _stopping.Token
            );
            return await Task.Run(() => call(linked.Token), linked.Token).ConfigureAwait(false);
        }
        finally
        {
            Leave();
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            if (_isDisposed)
                return;
            _isDisposed = true;
        }

        _stopping.Cancel();
        Leave();
    }

    private void Leave()
    {
        lock (_lock)
        {
            if (--_users > 0)
                return;
        }

        foreach (var resource in resources)
            resource.Dispose();
        _stopping.Dispose();
    }
}
