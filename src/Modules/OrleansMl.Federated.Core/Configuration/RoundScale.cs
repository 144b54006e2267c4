using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Averaging;
using OrleansMl.Federated.Core.Rounds.Strategies;
using OrleansMl.Updates.Secure;

namespace OrleansMl.Federated.Core.Configuration;

/// <summary>Chooses the fixed-point scale of a job's round sums.</summary>
public static class RoundScale
{
    // Updates in flight when a round fills up may still be accepted. This many cost no precision at the default scale.
    private const int MinHeadroom = 4_096;

    /// <summary>Returns the number of fractional bits: sums are in units of 2^−bits.</summary>
    /// <exception cref="ArgumentException">The unit would be too coarse; the message says what to lower.</exception>
    public static int Bits(FederatedSpec spec)
    {
        ArgumentNullException.ThrowIfNull(spec);
        // One quantization level of the masked values equals one unit of the sum.
        if (spec.Secure is { } secure)
            return new RingQuantizer(secure.RingBits, secure.Levels, secure.ValueRange).ScaleBits;
        var strategy = ServerStrategies.Create(spec.Strategy, spec.Work);
        return FixedPointScale.Bits(
            strategy.MaxCoefficient,
            FixedPointScale.UsualValue,
            Updates(spec.Cohort)
        );
    }

    /// <summary>Returns the maximum updates per round, including over-provisioning and late arrivals.</summary>
    public static int Updates(CohortSpec cohort)
    {
        ArgumentNullException.ThrowIfNull(cohort);
        return (int)
            Math.Min(
                int.MaxValue,
                Math.Max(MinHeadroom, 2 * Math.Ceiling(cohort.Size * cohort.Overprovision))
            );
    }
}
