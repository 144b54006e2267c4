namespace OrleansMl.Learners.Detection;

/// <summary>The assessment of one event, from the events before it.</summary>
/// <param name="Score">
/// From 0 to 1, independent of the false alarm rate. It is s / (s + 3) for an estimated tail probability of 10^-s,
/// so 0.4 corresponds to 0.01 and 0.5 to 0.001. It is 0 during warm-up, and for an event that continues an anomaly.
/// </param>
/// <param name="Expected">The forecast for the event's time; 0 for a key without events.</param>
/// <param name="Lower">The lowest value that cannot raise an alarm. Finite, and at most <paramref name="Expected"/>.</param>
/// <param name="Upper">The highest value that cannot raise an alarm. Finite, and at least <paramref name="Expected"/>.</param>
/// <param name="IsAnomaly">The value is outside the range, the key is warmed up, and the event does not continue an anomaly.</param>
/// <param name="IsWarmingUp">The key has too few events for an alarm, and the range is only a rough estimate.</param>
public readonly record struct Verdict(
    double Score,
    double Expected,
    double Lower,
    double Upper,
    bool IsAnomaly,
    bool IsWarmingUp
)
{
    /// <summary>Whether the anomaly is a value that has not changed for too long. It can be inside the range.</summary>
    public bool IsStuck { get; init; }
}
