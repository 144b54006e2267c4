namespace OrleansMl.Federated.Core.Privacy;

/// <summary>A clipping norm that follows a quantile of the updates' norms (Andrew, Thakkar, McMahan and Ramaswamy 2019, arXiv 1905.03871, algorithm 1).</summary>
public static class AdaptiveClip
{
    /// <summary>Computes the next round's clipping norm.</summary>
    /// <param name="clip">The current clipping norm, above 0.</param>
    /// <param name="unclippedShare">The noisy fraction of unclipped updates. Clamped to [0, 1] so that one round's noise cannot move the norm far.</param>
    /// <param name="quantile">The target fraction of unclipped updates, between 0 and 1.</param>
    /// <param name="rate">The adaptation rate, above 0.</param>
    public static double Next(double clip, double unclippedShare, double quantile, double rate) =>
        clip * Math.Exp(-rate * (Math.Clamp(unclippedShare, 0, 1) - quantile));

    /// <summary>Returns the default standard deviation of the noise on the unclipped count: a twentieth of the target update count.</summary>
    public static double DefaultCountNoise(int updates) => updates / 20.0;

    /// <summary>Computes the update noise at which the updates and the noisy count together cost no more privacy than <paramref name="noise"/> (theorem 1).</summary>
    /// <param name="noise">The noise multiplier used for accounting, above 0.</param>
    /// <param name="countNoise">The standard deviation of the count's noise.</param>
    /// <exception cref="ArgumentOutOfRangeException">The count alone would cost more than allowed.</exception>
    public static double DeltaNoise(double noise, double countNoise)
    {
        if (CheckCountNoise(noise, countNoise) is { } problem)
            throw new ArgumentOutOfRangeException(nameof(countNoise), problem);
        return 1 / Math.Sqrt(1 / (noise * noise) - 1 / (4 * countNoise * countNoise));
    }

    /// <summary>Returns an error message if the count alone would cost more privacy than allowed; otherwise null.</summary>
    internal static string? CheckCountNoise(double noise, double countNoise)
    {
        if (countNoise > noise / 2)
            return null;

        // Round up, so that every value above the printed one is accepted.
        var minimum = Math.Ceiling(noise / 2 * 1_000) / 1_000;
        return $"privacy.adaptive.count_noise: expected more than {minimum} (half of privacy.noise), got {countNoise}. The default is cohort.size / 20. Set a higher count_noise, or raise cohort.size.";
    }
}
