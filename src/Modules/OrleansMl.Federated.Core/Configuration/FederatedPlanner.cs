using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Privacy;
using OrleansMl.Federated.Core.Privacy;
using OrleansMl.Federated.Core.Tables;

namespace OrleansMl.Federated.Core.Configuration;

/// <summary>Plans a job against its privacy budget. The accountants are CPU-bound, so do not call it on a grain's thread.</summary>
/// <remarks>
/// No job is credited with privacy amplification by sampling, which holds only for those who cannot learn who was sampled. The operator,
/// readers of a device's record, a backend that relays devices, neighbors in a secure sum and observers of the network all can.
/// </remarks>
public static class FederatedPlanner
{
    private const double TrainingPerStatistics = 3;

    /// <summary>Calibrates the noise so that all rounds fit the budget, unless the spec already sets it.</summary>
    /// <exception cref="InvalidInputException">No noise level keeps this many rounds within the budget, or the noise is too high for adaptive clipping.</exception>
    public static FederatedSpec FindNoise(FederatedSpec spec)
    {
        ArgumentNullException.ThrowIfNull(spec);
        if (spec.Privacy is not { } privacy)
            return spec;
        try
        {
            if (privacy is { Mechanism: NoiseMechanism.Ftrl, Correlation: null })
            {
                privacy = privacy with
                {
                    Correlation = CorrelatedNoise.Optimize(spec.Stop.Rounds, Separation(spec)),
                };
                spec = spec with { Privacy = privacy };
            }

            var noise = privacy.Noise > 0 ? privacy.Noise : Calibrate(spec, privacy);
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
    /// <param name="rounds">The number of additional training rounds, 0 or more.</param>
    /// <param name="measurements">The number of additional evaluation and statistics rounds, whose noise is always independent.</param>
    public static PrivacySpent ComputePrivacySpent(
        FederatedSpec spec,
        PrivacySpent? before,
        int rounds,
        int measurements = 0
    )
    {
        ArgumentNullException.ThrowIfNull(spec);
        var charges = before?.Charges ?? [];
        if (spec.Privacy!.Correlation is not null && rounds > 0)
        {
            charges = AddCorrelated(spec, charges, rounds);
            rounds = 0;
        }

        var independent = new PrivacyCharge
        {
            Noise = spec.Privacy.Noise,
            Rate = 1,
            Rounds = rounds + measurements,
        };
        return Total(spec.Privacy, Add(charges, independent));
    }

    /// <summary>Computes the privacy spent after a training round that failed, but whose result may have been seen.</summary>
    public static PrivacySpent ComputeDiscarded(FederatedSpec spec, PrivacySpent? before)
    {
        ArgumentNullException.ThrowIfNull(spec);
        if (spec.Privacy is not { Correlation: { } matrix } privacy)
            return ComputePrivacySpent(spec, before, 1);

        // The next round repeats this step of the correlated noise, so the discarded result is a separate release of that step.
        var sensitivity = CorrelatedNoise.RoundSensitivity(
            matrix,
            spec.Stop.Rounds,
            Separation(spec)
        );
        var charge = new PrivacyCharge
        {
            Noise = privacy.Noise / sensitivity,
            Rate = 1,
            Rounds = 1,
        };
        return Total(privacy, Add(before?.Charges ?? [], charge));
    }

    /// <summary>Counts the additional training rounds that the budget allows, with their evaluations, up to <paramref name="max"/>.</summary>
    /// <param name="done">The number of training rounds so far, which decides when evaluations are due.</param>
    public static int CountAffordable(
        FederatedSpec spec,
        PrivacySpent? before,
        int max,
        int done = 0
    )
    {
        ArgumentNullException.ThrowIfNull(spec);
        var least = 0;
        var tooMany = max + 1;
        while (tooMany - least > 1)
        {
            var middle = least + ((tooMany - least) / 2);
            var evaluations = CountEvaluations(spec, done, done + middle);
            if (
                ComputePrivacySpent(spec, before, middle, evaluations).Epsilon
                <= spec.Privacy!.Epsilon
            )
                least = middle;
            else
                tooMany = middle;
        }
        return least;
    }

    /// <summary>Checks whether devices evaluate the model after this many training rounds, even if the job continues.</summary>
    public static bool IsEvaluationDue(FederatedSpec spec, int rounds) =>
        spec.Evaluation is { OnDevices: true } evaluation
        && (
            rounds % evaluation.Every == 0
            || (spec.Model.RegisterEvery is > 0 and var every && rounds % every == 0)
        );

    /// <summary>Returns what a round costs each of its devices, as ρ of zero-concentrated differential privacy.</summary>
    public static double DeviceRho(FederatedSpec spec)
    {
        ArgumentNullException.ThrowIfNull(spec);
        var rho = DeviceBudget.Rho(spec.Privacy!.Noise);
        return spec.Privacy.Correlation is { } matrix
            ? rho
                * CorrelatedNoise.SquaredSensitivityPerRound(
                    matrix,
                    Math.Max(1, spec.Stop.Rounds),
                    Separation(spec)
                )
            : rho;
    }

    /// <summary>Returns the spec with the noise that its statistics round has.</summary>
    public static FederatedSpec ForStatistics(FederatedSpec spec) =>
        StatisticsCost(spec) is > 1 and var cost
            ? spec with
            {
                Privacy = spec.Privacy! with { Noise = spec.Privacy.Noise / Math.Sqrt(cost) },
            }
            : spec;

    /// <summary>Returns the smallest distance between two successful training rounds of one device.</summary>
    public static int Separation(FederatedSpec spec) => spec.Cohort.SitOutRounds + 1;

    /// <summary>Returns the maximum ρ that a device may have spent across all jobs and still join a round. Infinite if there is no limit.</summary>
    public static double MaxDeviceRho(FederatedSpec spec)
    {
        ArgumentNullException.ThrowIfNull(spec);
        if (spec.Privacy is not { DeviceEpsilon: > 0 } privacy)
            return double.PositiveInfinity;
        // ε = ρ + 2√(ρ ln 1/δ), solved for ρ.
        var log = -Math.Log(privacy.Delta);
        var root = Math.Sqrt(log + privacy.DeviceEpsilon) - Math.Sqrt(log);
        return (root * root) - DeviceRho(spec);
    }

    private static double Calibrate(FederatedSpec spec, PrivacySpec privacy)
    {
        var rounds = spec.Stop.Rounds;
        var measurements =
            (spec.Statistics is null ? 0 : StatisticsCost(spec))
            + CountEvaluations(spec, 0, rounds);
        if (privacy.Correlation is { } matrix)
        {
            // The margin keeps a rounding error from costing the last round.
            var squares =
                Math.Pow(CorrelatedNoise.Sensitivity(matrix, rounds, Separation(spec)), 2)
                + measurements;
            return 1.0001
                * Math.Sqrt(squares)
                * NoiseCalibration.FindNoise(
                    privacy.Accountant,
                    privacy.Epsilon,
                    privacy.Delta,
                    1,
                    1
                );
        }

        return NoiseCalibration.FindNoise(
            privacy.Accountant,
            privacy.Epsilon,
            privacy.Delta,
            rate: 1,
            rounds + measurements
        );
    }

    /// <summary>
    /// Returns the cost of the statistics round, in evaluation rounds. A model that is planned from the statistics gets up to a quarter of the
    /// budget for them, so that they do not get noisier as a job gets longer. Devices with a budget of their own reserve the same for every round.
    /// </summary>
    private static int StatisticsCost(FederatedSpec spec)
    {
        if (
            spec
            is not {
                Model.Features: not null,
                Privacy: { Correlation: { } matrix, DeviceEpsilon: 0 }
            }
        )
            return 1;

        var sensitivity = CorrelatedNoise.Sensitivity(matrix, spec.Stop.Rounds, Separation(spec));
        return Math.Max(1, (int)(sensitivity * sensitivity / TrainingPerStatistics));
    }

    /// <summary>Counts the evaluation rounds of a job that has done some training rounds and will end after another. A new input doubles them.</summary>
    private static int CountEvaluations(FederatedSpec spec, int done, int last) =>
        spec.Evaluation is { OnDevices: true }
            ? (
                1
                + Enumerable
                    .Range(done + 1, Math.Max(0, last - done - 1))
                    .Count(rounds => IsEvaluationDue(spec, rounds))
            ) * (TableFeatures.Grows(spec.Model) ? 2 : 1)
            : 0;

    private static PrivacySpent Total(PrivacySpec privacy, IReadOnlyList<PrivacyCharge> charges) =>
        new()
        {
            Epsilon = PrivacyAccountants.GetEpsilon(privacy.Accountant, charges, privacy.Delta),
            Delta = privacy.Delta,
            Charges = charges,
        };

    /// <summary>All rounds with correlated noise share the first charge, because their cost is not a sum.</summary>
    private static IReadOnlyList<PrivacyCharge> AddCorrelated(
        FederatedSpec spec,
        IReadOnlyList<PrivacyCharge> charges,
        int rounds
    )
    {
        var total =
            rounds
            + charges.Where(charge => charge.Sensitivity is not null).Sum(charge => charge.Rounds);
        var correlated = new PrivacyCharge
        {
            Noise = spec.Privacy!.Noise,
            Rate = 1,
            Rounds = total,
            Sensitivity = CorrelatedNoise.Sensitivity(
                spec.Privacy.Correlation!,
                total,
                Separation(spec)
            ),
        };
        return [correlated, .. charges.Where(charge => charge.Sensitivity is null)];
    }

    private static IReadOnlyList<PrivacyCharge> Add(
        IReadOnlyList<PrivacyCharge> charges,
        PrivacyCharge next
    ) =>
        next.Rounds == 0 ? charges
        : charges.Count > 0
        && charges[^1].Sensitivity is null
        && charges[^1].Noise.Equals(next.Noise)
            ? [.. charges.SkipLast(1), next with { Rounds = charges[^1].Rounds + next.Rounds }]
        : [.. charges, next];
}
