namespace OrleansMl.Core.Federated.Privacy;

/// <summary>A clipping norm that follows a quantile of the updates' norms (Andrew, Thakkar, McMahan and Ramaswamy 2019, arXiv 1905.03871, algorithm 1).</summary>
public static class AdaptiveClip
{
    /// <summary>The next round's clip.</summary>
    /// <param name="clip">This round's, above 0.</param>
    /// <param name="unclippedShare">The share of updates that fitted, with its noise; cut to 0 to 1, so that one round's noise can't throw the clip far off.</param>
    /// <param name="quantile">The share that shall fit, between 0 and 1.</param>
    /// <param name="rate">How fast it follows, above 0.</param>
    public static double Next(double clip, double unclippedShare, double quantile, double rate) =>
        clip * Math.Exp(-rate * (Math.Clamp(unclippedShare, 0, 1) - quantile));

    /// <summary>Deviation of the noise of the count of updates that fitted, when none is configured: a twentieth of the updates wanted.</summary>
    public static double DefaultCountNoise(int updates) => updates / 20.0;

    /// <summary>
    /// The noise that the updates themselves need, so that they and the noisy count together cost no more than <paramref name="noise"/> says
    /// (theorem 1).
    /// </summary>
    /// <param name="noise">As accounted, above 0.</param>
    /// <param name="countNoise">Deviation of the count's noise.</param>
    /// <exception cref="ArgumentOutOfRangeException">The count alone would cost more than allowed.</exception>
    public static double DeltaNoise(double noise, double countNoise)
    {
        if (!(countNoise > noise / 2))
            throw new ArgumentOutOfRangeException(
                nameof(countNoise),
                countNoise,
                $"adaptive clipping needs 'privacy.adaptive.count_noise' to be above {noise / 2}, which is half of 'privacy.noise'. Set a higher 'count_noise', or use more devices per round to raise its default value"
            );
        return 1 / Math.Sqrt(1 / (noise * noise) - 1 / (4 * countNoise * countNoise));
    }
}
