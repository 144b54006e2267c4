using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Federated.Privacy;
using OrleansMl.Core.Privacy;

namespace OrleansMl.Core.Federated.Configuration;

/// <summary>Plans a job against its privacy budget. The accountants are CPU-bound, so do not call it on a grain's thread.</summary>
public static class FederatedPlanner
{
    // The number of devices is unknown when the noise is calibrated. This allows for up to 5% of the cohorts being sampled again.
    private const double MinOpeningProbability = 0.95;

    /// <summary>Calibrates the noise so that all rounds fit the budget, unless the spec already sets it.</summary>
    /// <exception cref="InvalidInputException">No noise level keeps this many rounds within the budget, or the noise is too high for adaptive clipping.</exception>
    public static FederatedSpec FindNoise(FederatedSpec spec)
    {
        ArgumentNullException.ThrowIfNull(spec);
        if (spec.Privacy is not { } privacy)
            return spec;
        try
        {
            var noise =
                privacy.Noise > 0
                    ? privacy.Noise
                    : NoiseCalibration.FindNoise(
                        privacy.Accountant,
                        privacy.Epsilon,
                        privacy.Delta,
                        Rate(spec),
                        spec.Stop.Rounds,
                        Math.Min(
                            1,
                            GetUnamplifiedProbability(spec, population: 0) / MinOpeningProbability
                        )
                    );
            if (privacy.Adaptive is { } adaptive)
            {
                var countNoise =
                    adaptive.CountNoise > 0
                        ? adaptive.CountNoise
                        : AdaptiveClip.DefaultCountNoise(spec.Cohort.Size);
                if (AdaptiveClip.CheckCountNoise(noise, countNoise) is { } problem)
                    throw new InvalidInputException($"federated job '{spec.Name}', {problem}");
            }
            return spec with { Privacy = privacy with { Noise = noise } };
        }
        catch (ArgumentException error)
        {
            throw new InvalidInputException(
                $"federated job '{spec.Name}', privacy: {error.Message}",
                error
            );
        }
    }

    /// <summary>Computes the privacy spent after additional rounds.</summary>
    /// <param name="spec">The job spec, with its noise set.</param>
    /// <param name="before">The privacy already spent, or null if none.</param>
    /// <param name="rounds">The number of additional rounds, 0 or more.</param>
    /// <param name="population">The number of eligible devices; 0 if it is not known yet, which omits the cost of sampling a cohort again.</param>
    public static PrivacySpent ComputePrivacySpent(
        FederatedSpec spec,
        PrivacySpent? before,
        int rounds,
        long population = 0
    )
    {
        ArgumentNullException.ThrowIfNull(spec);
        var privacy = spec.Privacy!;
        var charges = Add(
            before?.Charges ?? [],
            new PrivacyCharge
            {
                Noise = privacy.Noise,
                Rate = Rate(spec),
                Rounds = rounds,
                UnamplifiedProbability = GetUnamplifiedProbability(spec, population),
            }
        );
        return new PrivacySpent
        {
            Epsilon = PrivacyAccountants.GetEpsilon(privacy.Accountant, charges, privacy.Delta),
            Delta = privacy.Delta,
            Charges = charges,
        };
    }

    /// <summary>Counts the additional rounds that the budget allows, up to <paramref name="max"/>.</summary>
    public static int CountAffordable(
        FederatedSpec spec,
        PrivacySpent? before,
        int max,
        long population = 0
    )
    {
        ArgumentNullException.ThrowIfNull(spec);
        var (least, tooMany) = (0, max + 1);
        while (tooMany - least > 1)
        {
            var middle = least + ((tooMany - least) / 2);
            if (
                ComputePrivacySpent(spec, before, middle, population).Epsilon
                <= spec.Privacy!.Epsilon
            )
                least = middle;
            else
                tooMany = middle;
        }
        return least;
    }

    /// <summary>Returns the maximum ρ that a device may have spent across all jobs and still join a round. Infinite if there is no limit.</summary>
    public static double MaxDeviceRho(FederatedSpec spec)
    {
        ArgumentNullException.ThrowIfNull(spec);
        if (spec.Privacy is not { DeviceEpsilon: > 0 } privacy)
            return double.PositiveInfinity;
        // ε = ρ + 2√(ρ ln 1/δ), solved for ρ.
        var log = -Math.Log(privacy.Delta);
        var root = Math.Sqrt(log + privacy.DeviceEpsilon) - Math.Sqrt(log);
        return (root * root) - DeviceBudget.Rho(privacy.Noise);
    }

    /// <summary>Returns whether the job's ε relies on privacy amplification by sampling.</summary>
    public static bool IsAmplified(FederatedSpec spec)
    {
        ArgumentNullException.ThrowIfNull(spec);
        return spec.Privacy is not null && Rate(spec) < 1;
    }

    /// <summary>Only Poisson sampling amplifies privacy; with first-come selection, a device may be in every round.</summary>
    private static double Rate(FederatedSpec spec) =>
        spec.Privacy!.Type is PrivacyKind.Central
        && spec.Cohort.Selection is CohortSelection.Poisson
            ? spec.Cohort.Rate
            : 1;

    private static double GetUnamplifiedProbability(FederatedSpec spec, long population) =>
        IsAmplified(spec)
            ? QuorumSampling.GetUnamplifiedProbability(
                population,
                spec.Cohort.Rate,
                spec.Cohort.Quorum
            )
            : 0;

    private static IReadOnlyList<PrivacyCharge> Add(
        IReadOnlyList<PrivacyCharge> charges,
        PrivacyCharge next
    ) =>
        next.Rounds == 0 ? charges
        : charges.Count > 0
        && charges[^1].Noise.Equals(next.Noise)
        && charges[^1].Rate.Equals(next.Rate)
            ? [.. charges.SkipLast(1), Merge(charges[^1], next)]
        : [.. charges, next];

    // A round's Rényi divergence is concave in the probability, so the mean gives an upper bound.
    private static PrivacyCharge Merge(PrivacyCharge last, PrivacyCharge next)
    {
        var rounds = last.Rounds + next.Rounds;
        var unamplified =
            (last.UnamplifiedProbability * last.Rounds)
            + (next.UnamplifiedProbability * next.Rounds);
        return next with { Rounds = rounds, UnamplifiedProbability = unamplified / rounds };
    }
}
