using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Updates.Noise;

namespace OrleansMl.Updates.Secure;

/// <summary>
/// Noise of a secure sum that its devices make together: the server, which must not see the sum without it, adds none. Each draws a part, and
/// the parts' variances add up (Kairouz et al. 2021, arXiv 2102.06387, section 4).
/// </summary>
public static class SharedNoise
{
    /// <summary>
    /// What a device adds to its update, as multiple of <see cref="PrivacySpec.Clip"/>; 0: nothing. Under masks the fewest updates with which a
    /// round succeeds, less those of devices that conspire and so know their own parts, still have all of the noise that the job accounts for.
    /// </summary>
    /// <param name="spec">A job whose noise is found.</param>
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
        if (spec.Secure is not { } secure)
            return 0;
        var cohort = Math.Max(devices, Target(spec.Cohort));
        var conspiring = (int)((secure.Adversaries + 1e-12) * cohort);
        return privacy.Noise / Math.Sqrt(Math.Max(1, spec.Cohort.Quorum - conspiring));
    }

    /// <summary>The deviation, in levels, of the noise that a device adds.</summary>
    /// <param name="privacy">Of its plan; null: none.</param>
    /// <param name="quantizer">Of its plan.</param>
    /// <param name="elements">Of an update, without its weight.</param>
    public static double Levels(DevicePrivacy? privacy, RingQuantizer quantizer, long elements)
    {
        ArgumentNullException.ThrowIfNull(quantizer);
        return privacy is { Noise: > 0 }
            ? DiscreteGaussian.Deviation(privacy.Noise, privacy.Clip, quantizer.ScaleBits, elements)
            : 0;
    }

    /// <summary>The largest weight of an update: with privacy all count alike.</summary>
    public static long MaxWeight(DevicePlan plan)
    {
        ArgumentNullException.ThrowIfNull(plan);
        return plan.Privacy is null ? plan.Work?.MaxExamples ?? 1 : 1;
    }

    /// <summary>Refuses a job whose sums could leave the ring, noise included.</summary>
    /// <param name="spec">With secure aggregation, its noise found.</param>
    /// <param name="elements">Of an update, without its weight.</param>
    /// <exception cref="InvalidInputException">They could; the message says what to change.</exception>
    public static void CheckRing(FederatedSpec spec, long elements)
    {
        ArgumentNullException.ThrowIfNull(spec);
        var (quantizer, devices) = (RingQuantizer.Of(spec.Secure!), Target(spec.Cohort));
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
