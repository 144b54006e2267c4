namespace OrleansMl.Storage.Operations;

/// <summary>Remembers a store's last failure for a minute, for its health check. Thread-safe.</summary>
internal sealed class RecentFailure
{
    private static readonly TimeSpan Memory = TimeSpan.FromMinutes(1);

    private volatile Failure? _failure;

    // The store is reached over a real network, also where a silo's clock is simulated.
    public string? Message =>
        _failure is { } failure && TimeProvider.System.GetElapsedTime(failure.At) < Memory
            ? failure.Message
            : null;

    public void Record(string message) =>
        _failure = new(message, TimeProvider.System.GetTimestamp());

    public void Clear() => _failure = null;

    private sealed record Failure(string Message, long At);
}
