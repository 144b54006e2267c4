using OrleansMl.Contracts;

namespace OrleansMl.Client.Serving.Resilience;

/// <summary>
/// Options for hedging, which sends a second request while the first is slow. The first successful response wins, and the other
/// request is cancelled. Requests of a sequence are never hedged.
/// </summary>
public sealed class HedgingOptions
{
    /// <summary>
    /// The delay before a request is also sent to another endpoint. Default: none; the <see cref="Percentile"/> latency of recent calls
    /// is used, and nothing is hedged until 20 calls have been measured.
    /// </summary>
    public TimeSpan? Delay { get; set; }

    /// <summary>
    /// The latency percentile after which a second request is sent, 0.5 to 0.999. Default: 0.95, so at most one call in twenty is hedged.
    /// </summary>
    public double Percentile { get; set; } = 0.95;

    /// <summary>The lower bound of the measured delay. Default: 1 ms, so that a very fast model's jitter does not cause extra load.</summary>
    public TimeSpan MinDelay { get; set; } = TimeSpan.FromMilliseconds(1);

    /// <summary>The maximum additional requests per call, 1 to 5. Default: 1; more add much load for little gain.</summary>
    public int MaxHedges { get; set; } = 1;

    /// <summary>
    /// The long-run ratio of hedges to calls; above 0, at most 1. Default: 0.1, so an overloaded cluster gets at most 10% more load.
    /// </summary>
    public double Budget { get; set; } = 0.1;

    /// <summary>The maximum burst of hedges after an idle period, 1 to 1000. Default: 10.</summary>
    public int Burst { get; set; } = 10;

    internal void Validate()
    {
        if (Delay is { } delay && (delay <= TimeSpan.Zero || delay > TimeSpan.FromHours(1)))
            throw Refused(nameof(Delay), "above 0 and at most an hour", delay);
        if (Percentile is not (>= 0.5 and <= 0.999))
            throw Refused(nameof(Percentile), "0.5 to 0.999", Percentile);
        if (MinDelay < TimeSpan.FromMilliseconds(1) || MinDelay > TimeSpan.FromHours(1))
            throw Refused(nameof(MinDelay), "1 ms to an hour", MinDelay);
        if (MaxHedges is < 1 or > 5)
            throw Refused(nameof(MaxHedges), "1 to 5", MaxHedges);
        if (Budget is not (> 0 and <= 1))
            throw Refused(nameof(Budget), "above 0 and at most 1", Budget);
        if (Burst is < 1 or > 1000)
            throw Refused(nameof(Burst), "1 to 1000", Burst);
    }

    private static InvalidInputException Refused(string name, string expected, object value) =>
        new($"{nameof(OrleansMlClientOptions.Hedging)}.{name} must be {expected}, got {value}.");
}
