using OrleansMl.Contracts;

namespace OrleansMl.Client.Serving.Resilience;

/// <summary>
/// Circuit breaker options for unresponsive endpoints. Only requests without any response count as failures; error responses do not.
/// </summary>
public sealed class BreakerOptions
{
    /// <summary>The fraction of requests without a response that opens the circuit; above 0, at most 1. Default: 0.5.</summary>
    public double FailureRatio { get; set; } = 0.5;

    /// <summary>
    /// The minimum requests within <see cref="Window"/> before the circuit can open, 2 or more. Default: 4, which detects a dead silo in
    /// a few attempts.
    /// </summary>
    public int MinRequests { get; set; } = 4;

    /// <summary>The sampling window for requests, 0.5 s to an hour. Default: 10 s.</summary>
    public TimeSpan Window { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How long the circuit stays open before one request probes the endpoint, 0.5 s to an hour. Default: 2 s, less than a silo takes to
    /// start.
    /// </summary>
    public TimeSpan Pause { get; set; } = TimeSpan.FromSeconds(2);

    internal void Validate()
    {
        if (FailureRatio is not (> 0 and <= 1))
            throw Refused(nameof(FailureRatio), "above 0 and at most 1", FailureRatio);
        if (MinRequests is < 2 or > 1_000_000)
            throw Refused(nameof(MinRequests), "2 to 1,000,000", MinRequests);
        if (Window < TimeSpan.FromSeconds(0.5) || Window > TimeSpan.FromHours(1))
            throw Refused(nameof(Window), "0.5 s to an hour", Window);
        if (Pause < TimeSpan.FromSeconds(0.5) || Pause > TimeSpan.FromHours(1))
            throw Refused(nameof(Pause), "0.5 s to an hour", Pause);
    }

    private static InvalidInputException Refused(string name, string expected, object value) =>
        new($"{nameof(OrleansMlClientOptions.Breaker)}.{name} must be {expected}, got {value}.");
}
