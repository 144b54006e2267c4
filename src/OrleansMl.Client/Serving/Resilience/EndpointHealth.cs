using Polly;

namespace OrleansMl.Client.Serving.Resilience;

/// <summary>The state of one endpoint's circuit breaker, which is either closed or open until a given time.</summary>
internal sealed class EndpointHealth(Uri endpoint)
{
    private long _openUntil;

    public Uri Endpoint { get; } = endpoint;

    /// <summary>Runs one request: counts it, rejects it while the circuit is open, and applies its timeout.</summary>
    public required ResiliencePipeline<object> Pipeline { get; init; }

    /// <summary>Whether the circuit is open at the given time, in UTC ticks.</summary>
    public bool IsOpen(long now) => now < Volatile.Read(ref _openUntil);

    public void Open(long until) => Volatile.Write(ref _openUntil, until);

    public void Close() => Volatile.Write(ref _openUntil, 0);
}
