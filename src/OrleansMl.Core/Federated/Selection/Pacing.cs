namespace OrleansMl.Core.Federated.Selection;

/// <summary>
/// When devices come back, as in Bonawitz et al., "Towards federated learning at scale" (2019), section 2.3: a few devices together,
/// so that a round has enough at once; many spread out, so that only some more come than a round takes.
/// </summary>
public static class Pacing
{
    // Check-ins a round for each device that it takes: some are gone, some are not eligible.
    private const double CheckInsPerPlace = 2;

    // Of the wait: a few devices don't come back in the same instant.
    private const double Jitter = 0.1;
    private const double Least = 0.05;
    private const double Most = 86_400;

    /// <summary>Whether there are so many devices that most of them are not needed in a round.</summary>
    public static bool IsCrowd(long population, int target) => population > Wanted(target);

    /// <summary>After how long a device that got no work asks again.</summary>
    /// <param name="population">Eligible devices.</param>
    /// <param name="target">Devices that a round takes.</param>
    /// <param name="periodSeconds">From one opening to the next.</param>
    /// <param name="untilNextSeconds">To the next opening, as far as known; less than 0: it is due.</param>
    /// <param name="draw">Even over 0 to 1, drawn anew for each answer.</param>
    /// <returns>Seconds, 0.05 to a day.</returns>
    public static double RetryAfterSeconds(
        long population,
        int target,
        double periodSeconds,
        double untilNextSeconds,
        double draw
    )
    {
        var seconds = IsCrowd(population, target)
            // On average one check-in a window, which makes as many of all devices in a period as are wanted.
            ? periodSeconds * population / Wanted(target) * (0.5 + draw)
            : untilNextSeconds * (1 + (draw * Jitter));
        return Math.Clamp(seconds, Least, Most);
    }

    /// <summary>The same while nothing is known of any round: about the given time, spread so that devices that were sent away together don't return so.</summary>
    public static double IdleSeconds(double idleSeconds, double draw) => idleSeconds * (0.5 + draw);

    private static double Wanted(int target) => CheckInsPerPlace * Math.Max(1, target);
}
