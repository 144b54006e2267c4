namespace OrleansMl.Core.Federated.Selection;

/// <summary>
/// Implements pace steering (Bonawitz et al., "Towards federated learning at scale", 2019, section 2.3). Small populations return together so
/// that a round has enough devices; large ones are spread out so that check-ins only modestly exceed a round's needs.
/// </summary>
public static class Pacing
{
    // Target check-ins per cohort place, since some devices are gone or ineligible.
    private const double CheckInsPerPlace = 2;

    // Fraction of the wait, so that a small population does not return at the same instant.
    private const double Jitter = 0.1;
    private const double MinSeconds = 0.05;
    private const double MaxSeconds = 86_400;

    /// <summary>Whether there are so many devices that most of them are not needed in a round.</summary>
    public static bool IsLargePopulation(long population, int target) =>
        population > TargetCheckIns(target);

    /// <summary>Computes the retry delay for a device that received no task.</summary>
    /// <param name="population">Eligible devices.</param>
    /// <param name="target">The number of devices per round.</param>
    /// <param name="periodSeconds">The interval between round starts.</param>
    /// <param name="untilNextSeconds">The estimated time until the next round; negative if it is overdue.</param>
    /// <param name="draw">A uniform random number from 0 to 1, drawn for each response.</param>
    /// <returns>Seconds, 0.05 to a day.</returns>
    public static double RetryAfterSeconds(
        long population,
        int target,
        double periodSeconds,
        double untilNextSeconds,
        double draw
    )
    {
        var seconds = IsLargePopulation(population, target)
            // Each device checks in once per window on average, which yields the target number of check-ins per period.
            ? periodSeconds * population / TargetCheckIns(target) * (0.5 + draw)
            : untilNextSeconds * (1 + (draw * Jitter));
        return Math.Clamp(seconds, MinSeconds, MaxSeconds);
    }

    /// <summary>Computes the retry delay when no round is known: the given time with jitter, so that devices turned away together do not return together.</summary>
    public static double IdleSeconds(double idleSeconds, double draw) => idleSeconds * (0.5 + draw);

    private static double TargetCheckIns(int target) => CheckInsPerPlace * Math.Max(1, target);
}
