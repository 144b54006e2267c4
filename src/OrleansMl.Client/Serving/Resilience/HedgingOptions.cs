using OrleansMl.Contracts;

namespace OrleansMl.Client.Serving.Resilience;

/// <summary>
/// Options for hedging, which sends a second copy of a request when the first copy is slow. The first successful response wins, and the
/// other request is cancelled. Requests with a sequence ID are never hedged, because they change the model's state.
/// </summary>
public sealed class HedgingOptions
{
    /// <summary>
    /// The delay before a request is also sent to another endpoint. By default, the client measures recent calls and uses a latency
    /// percentile, such as p95, as the delay (see <see cref="Percentile"/>). In that case, hedging starts only after 20 calls have been
    /// measured.
    /// </summary>
    public TimeSpan? Delay { get; set; }

    /// <summary>
    /// A second request is sent when a call takes longer than this percentile of recent calls. The allowed range is 0.5 to 0.999. The
    /// default percentile is 0.95, so at most one call in twenty is hedged.
    /// </summary>
    public double Percentile { get; set; } = 0.95;

    /// <summary>
    /// The minimum hedging delay, which applies when the delay is derived from measured latency. The default minimum is 1 ms, so that small
    /// latency variations of a very fast model do not trigger extra requests.
    /// </summary>
    public TimeSpan MinDelay { get; set; } = TimeSpan.FromMilliseconds(1);

    /// <summary>
    /// The maximum number of additional requests per call, 1 to 5. The default is one additional request, because further hedged requests
    /// add much load for little gain.
    /// </summary>
    public int MaxHedges { get; set; } = 1;

    /// <summary>
    /// Limits the extra requests that hedging sends, as a long-run fraction of all calls. The value must be above 0 and at most 1. The default is 0.1,
    /// so hedging adds at most 10% to the load of an overloaded cluster.
    /// </summary>
    public double Budget { get; set; } = 0.1;

    /// <summary>The maximum number of hedged requests that can be sent in a burst after an idle period, 1 to 1000. The default burst size is 10.</summary>
    public int Burst { get; set; } = 10;

    internal void Validate()
    {
        if (Delay is { } delay && (delay <= TimeSpan.Zero || delay > TimeSpan.FromHours(1)))
            throw Rejected(nameof(Delay), "above 0 and at most an hour", delay);
        if (Percentile is not (>= 0.5 and <= 0.999))
            throw Rejected(nameof(Percentile), "0.5 to 0.999", Percentile);
        if (MinDelay < TimeSpan.FromMilliseconds(1) || MinDelay > TimeSpan.FromHours(1))
            throw Rejected(nameof(MinDelay), "1 ms to an hour", MinDelay);
        if (MaxHedges is < 1 or > 5)
            throw Rejected(nameof(MaxHedges), "1 to 5", MaxHedges);
        if (Budget is not (> 0 and <= 1))
            throw Rejected(nameof(Budget), "above 0 and at most 1", Budget);
        if (Burst is < 1 or > 1000)
            throw Rejected(nameof(Burst), "1 to 1000", Burst);
    }

    private static InvalidInputException Rejected(string name, string expected, object value) =>
        new($"{nameof(OrleansMlClientOptions.Hedging)}.{name} must be {expected}, got {value}.");
}
