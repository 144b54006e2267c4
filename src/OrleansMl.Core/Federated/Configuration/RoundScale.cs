using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Federated.Rounds.FixedPoint;
using OrleansMl.Core.Federated.Rounds.Strategies;
using OrleansMl.Updates.Secure;

namespace OrleansMl.Core.Federated.Configuration;

/// <summary>The unit in which a job's rounds sum.</summary>
public static class RoundScale
{
    // Updates that were on their way when a round was full may still come into it. So many cost no digit of the usual scale.
    private const int LeastRoom = 4_096;

    /// <summary>The exponent: sums count in units of 2 to minus this.</summary>
    /// <exception cref="ArgumentException">The unit would be too coarse; the message says what to lower.</exception>
    public static int Bits(FederatedSpec spec)
    {
        ArgumentNullException.ThrowIfNull(spec);
        // One level of the masked numbers is one unit of the sum.
        if (spec.Secure is { } secure)
            return new RingQuantizer(secure.RingBits, secure.Levels, secure.ValueRange).ScaleBits;
        var strategy = ServerStrategies.Create(spec.Strategy, spec.Work);
        return FixedPointScale.Bits(
            strategy.MaxCoefficient,
            FixedPointScale.UsualValue,
            Updates(spec.Cohort)
        );
    }

    /// <summary>The most updates that a round may take, over-provisioning and late ones included.</summary>
    public static int Updates(CohortSpec cohort)
    {
        ArgumentNullException.ThrowIfNull(cohort);
        return (int)
            Math.Min(
                int.MaxValue,
                Math.Max(LeastRoom, 2 * Math.Ceiling(cohort.Size * cohort.Overprovision))
            );
    }
}
