using OrleansMl.Contracts;

namespace OrleansMl.Client.Serving.Resilience;

/// <summary>
/// Options for the circuit breaker, which temporarily avoids unresponsive endpoints. A request counts as failed only if the endpoint does
/// not respond at all. Error responses do not count as failures.
/// </summary>
public sealed class BreakerOptions
{
    /// <summary>
    /// The circuit opens when an endpoint fails to respond to this fraction of its requests. The fraction must be above 0 and at most
    /// 1. By default, the circuit opens when half of the requests get no response.
    /// </summary>
    public double FailureRatio { get; set; } = 0.5;

    /// <summary>
    /// The circuit can open only after this many requests within <see cref="Window"/>. The value must be 2 or more. The default minimum is 4
    /// requests, so the circuit breaker detects a failed silo within a few attempts.
    /// </summary>
    public int MinRequests { get; set; } = 4;

    /// <summary>The time window over which the circuit breaker counts requests and failures, from 0.5 s to an hour. The default window is 10 s.</summary>
    public TimeSpan Window { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How long the circuit stays open, from 0.5 s to an hour. After this pause, the client sends one request to test the endpoint. The
    /// default pause is 2 s, which is less than the time that a silo takes to start.
    /// </summary>
    public TimeSpan Pause { get; set; } = TimeSpan.FromSeconds(2);

    internal void Validate()
    {
        if (FailureRatio is not (> 0 and <= 1))
            throw Rejected(nameof(FailureRatio), "above 0 and at most 1", FailureRatio);
        if (MinRequests is < 2 or > 1_000_000)
            throw Rejected(nameof(MinRequests), "2 to 1,000,000", MinRequests);
        if (Window < TimeSpan.FromSeconds(0.5) || Window > TimeSpan.FromHours(1))
            throw Rejected(nameof(Window), "0.5 s to an hour", Window);
        if (Pause < TimeSpan.FromSeconds(0.5) || Pause > TimeSpan.FromHours(1))
            throw Rejected(nameof(Pause), "0.5 s to an hour", Pause);
    }

    private static InvalidInputException Rejected(string name, string expected, object value) =>
        new($"{nameof(OrleansMlClientOptions.Breaker)}.{name} must be {expected}, got {value}.");
}
