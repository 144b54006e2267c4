namespace OrleansMl.Federated.Core.Privacy;

/// <summary>
/// Tracks a device's privacy loss across jobs with zero-concentrated differential privacy, which composes additively (Bun and Steinke 2016,
/// arXiv 1605.02065). Counts the rounds it joined, without amplification by sampling.
/// </summary>
public static class DeviceBudget
{
    /// <summary>ρ of one round: 1 / (2 z²); infinite without noise.</summary>
    /// <param name="noise">The noise multiplier z: the standard deviation divided by the largest contribution.</param>
    public static double Rho(double noise) => 1 / (2 * noise * noise);
}
