using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Updates.Noise;

namespace OrleansMl.Updates.Secure;

/// <summary>
/// Distributed noise for secure aggregation. The server must not see the exact sum, so each device adds part of the noise and their variances
/// add up (Kairouz et al. 2021, arXiv 2102.06387, section 4).
/// </summary>
public static class SharedNoise
{
    /// <summary>
    /// Returns the noise that each device adds, as a multiple of <see cref="PrivacySpec.Clip"/>, or 0 for none. With secure aggregation, the
    /// minimum number of updates for a successful round still provides the full accounted noise, even excluding colluders, who know their own.
    /// </summary>
    /// <param name="spec">A job spec whose noise multiplier is resolved.</param>
    public static double PartOf(FederatedSpec spec) => PartOf(spec, 0);

    /// <summary>Returns each device's noise, as a multiple of <see cref="PrivacySpec.Clip"/>, for a round whose cohort is known.</summary>
    /// <param name="spec">A job whose noise is calibrated.</param>
    /// <param name="devices">The number of devices in the round. A Poisson cohort can exceed <see cref="CohortSpec.Size"/>.</param>
    public static double PartOf(FederatedSpec spec, int devices)
    {
        ArgumentNullException.ThrowIfNull(spec);
        if (spec.Privacy is not { } privacy)
            return 0;
        if (privacy.Type is PrivacyKind.Local)
            return privacy.Noise;

        // Only the server can correlate the noise of different rounds.
        if (spec.Secure is not { } secure || privacy.Mechanism is NoiseMechanism.Ftrl)
            return 0;
        var cohort = Math.Max(devices, Target(spec.Cohort));
        var conspiring = (int)((secure.Adversaries + 1e-12) * cohort);
        return privacy.Noise / Math.Sqrt(Math.Max(1, spec.Cohort.Quorum - conspiring));
    }

    /// <summary>Returns the standard deviation of a device's noise, in quantization levels.</summary>
    /// <param name="privacy">The plan's privacy settings, or null.</param>
    /// <param name="quantizer">The plan's quantizer.</param>
    /// <param name="elements">The number of elements per update, excluding the weight.</param>
    public static double Levels(DevicePrivacy? privacy, RingQuantizer quantizer, long elements)
    {
        ArgumentNullException.ThrowIfNull(quantizer);
        return privacy is { Noise: > 0 }
            ? DiscreteGaussian.Deviation(privacy.Noise, privacy.Clip, quantizer.ScaleBits, elements)
            : 0;
    }

    /// <summary>Returns an update's maximum weight. With differential privacy, every update has weight 1.</summary>
    public static long MaxWeight(DevicePlan plan)
    {
        ArgumentNullException.ThrowIfNull(plan);
        return plan.Privacy is null ? plan.Work?.MaxExamples ?? 1 : 1;
    }

    /// <summary>Rejects a job whose sums, including noise, could overflow the ring.</summary>
    /// <param name="spec">A job spec with secure aggregation and a resolved noise multiplier.</param>
    /// <param name="elements">The number of elements per update, excluding the weight.</param>
    /// <exception cref="InvalidInputException">The sums could overflow; the message says what to change.</exception>
    public static void CheckRing(FederatedSpec spec, long elements)
    {
        ArgumentNullException.ThrowIfNull(spec);
        var quantizer = RingQuantizer.Of(spec.Secure!);
        var devices = Target(spec.Cohort);
        var privacy = spec.Privacy is null
            ? null
            : new DevicePrivacy { Clip = spec.Privacy.Clip, Noise = PartOf(spec) };
        try
        {
            quantizer.Check(
                devices,
                privacy is null ? spec.Work.MaxExamples : 1,
                Levels(privacy, quantizer, elements) * Math.Sqrt(devices)
            );
        }
        catch (ArgumentException error)
        {
            throw new InvalidInputException(
                $"federated job '{spec.Name}', secure.ring_bits: {error.Message}",
                error
            );
        }
    }

    private static int Target(CohortSpec cohort) =>
        (int)Math.Ceiling(cohort.Size * cohort.Overprovision);
}
