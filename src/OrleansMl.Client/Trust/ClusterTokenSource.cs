using OrleansMl.Contracts.Trust;

namespace OrleansMl.Client.Trust;

/// <summary>
/// Caches a cluster token and renews it in the background when a third of its lifetime remains. A caller waits for a token only if no valid
/// token is cached. Instances are thread-safe.
/// </summary>
public sealed class ClusterTokenSource : IDisposable
{
    // The token must stay valid until the call reaches the silo.
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(5);

    // Keeps every call from contacting an unavailable gateway.
    private static readonly TimeSpan RetryPeriod = TimeSpan.FromSeconds(2);

    private readonly Func<CancellationToken, Task<ClusterTokenResponse>> _issue;
    private readonly TimeProvider _time;
    private readonly CancellationTokenSource _disposed = new();
    private readonly CancellationToken _stop;
    private readonly Lock _gate = new();
    private Held? _held;
    private Task<string>? _pendingRequest;
    private long _endedAt;

    /// <summary>Creates a token source from a function that requests a token, such as <c>client.Tokens.IssueAsync</c>.</summary>
    public ClusterTokenSource(
        Func<CancellationToken, Task<ClusterTokenResponse>> issue,
        TimeProvider? time = null
    )
    {
        ArgumentNullException.ThrowIfNull(issue);
        _issue = issue;
        _time = time ?? TimeProvider.System;
        _stop = _disposed.Token;
    }

    /// <summary>Gets a currently valid token.</summary>
    /// <param name="cancellationToken">Cancels this caller's wait. The token request itself continues, because other callers may be waiting for it.</param>
    /// <exception cref="OrleansMlException">There is no valid token, and a request for one failed within the last 2 s.</exception>
    public ValueTask<string> GetAsync(CancellationToken cancellationToken = default)
    {
        var held = Volatile.Read(ref _held);
        var age = held is null ? TimeSpan.Zero : _time.GetElapsedTime(held.At);
        if (held is null || age >= held.Lifetime - Margin)
            return new(RefreshAsync(held).WaitAsync(cancellationToken));
        if (age >= held.Lifetime * (2.0 / 3))
            _ = RefreshAsync(held);
        return new(held.Token);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _disposed.Cancel();
        _disposed.Dispose();
    }

    /// <summary>Gets the token that replaces <paramref name="before"/>; concurrent callers share one request.</summary>
    private Task<string> RefreshAsync(Held? before)
    {
        TaskCompletionSource<string> pendingRequest;
        lock (_gate)
        {
            if (_held is { } held && held != before)
                return Task.FromResult(held.Token);
            if (
                _pendingRequest is { } last
                && (
                    !last.IsCompleted
                    || (last.IsFaulted && _time.GetElapsedTime(_endedAt) < RetryPeriod)
                )
            )
                return last;
            pendingRequest = new(TaskCreationOptions.RunContinuationsAsynchronously);
            _pendingRequest = pendingRequest.Task;
        }
        _ = IssueAsync(pendingRequest);
        return pendingRequest.Task;
    }

    private async Task IssueAsync(TaskCompletionSource<string> pendingRequest)
    {
        // Measure token lifetime from the request's start, to allow for latency.
        var requestedAt = _time.GetTimestamp();
        try
        {
            var response = await _issue(_stop);
            Volatile.Write(
                ref _held,
                new Held(
                    response.Token,
                    requestedAt,
                    TimeSpan.FromSeconds(response.ExpiresInSeconds)
                )
            );
            pendingRequest.SetResult(response.Token);
        }
        catch (Exception error)
        {
            _endedAt = _time.GetTimestamp();
            pendingRequest.SetException(error);
            // Observe the exception: nothing awaits a background refresh while the current token is valid.
            _ = pendingRequest.Task.Exception;
        }
    }

    private sealed record Held(string Token, long At, TimeSpan Lifetime);
}
