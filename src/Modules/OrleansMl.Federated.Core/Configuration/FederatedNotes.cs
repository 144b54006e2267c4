using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core.Devices;
using OrleansMl.Federated.Core.Rounds.Robust;
using OrleansMl.Federated.Core.Rounds.Strategies;

namespace OrleansMl.Federated.Core.Configuration;

/// <summary>Finds the settings of a valid job that do less than their names suggest.</summary>
public static class FederatedNotes
{
    /// <summary>The loss of a device that the model already fits well.</summary>
    private const double LowLoss = 0.1;

    /// <summary>Rounding to coarser steps would erase much of a typical update.</summary>
    private const double MaxRoundingStep = 1e-4;

    /// <summary>Returns a message for each such setting.</summary>
    /// <param name="spec">A job that satisfies <see cref="FederatedRules"/>.</param>
    public static IReadOnlyList<string> Find(FederatedSpec spec)
    {
        ArgumentNullException.ThrowIfNull(spec);
        return [.. Aggregation(spec), .. Privacy(spec)];
    }

    /// <summary>Returns a message if failed rounds have raised the job's ε; otherwise null.</summary>
    public static string? DescribeFailedRounds(FederatedJobSnapshot job)
    {
        ArgumentNullException.ThrowIfNull(job);
        var succeeded = job.SucceededRounds + job.MeasuredRounds;
        var failed = (job.LastRound?.Round ?? 0) - succeeded - job.UnchargedRounds;
        var charged = (job.Privacy?.Charges.Sum(charge => charge.Rounds) ?? 0) - succeeded;

        // A stored job's charges may lack failed rounds, and cannot be corrected afterwards.
        if (failed > charged && failed > 0 && job.Spec.Privacy is { Type: PrivacyKind.Local })
            return $"{failed - charged:N0} of the job's rounds failed and are not included in the reported ε, which may therefore be too low.";
        return charged > 0
            ? $"{charged:N0} of the job's rounds failed and used privacy budget. The reported ε includes this cost, so the job may stop early. Lower cohort.quorum, or pause the job while its devices are offline."
            : null;
    }

    /// <summary>Lists what the devices of declined check-ins lacked, most frequent first. Returns null if none were declined.</summary>
    public static string? DescribeDeclined(IReadOnlyDictionary<string, int>? declined)
    {
        if (declined is not { Count: > 0 })
            return null;

        return string.Join(
            ", ",
            declined
                .OrderByDescending(static count => count.Value)
                .ThenBy(static count => count.Key, StringComparer.Ordinal)
                .Select(static count =>
                    count.Key == ReportedNames.Other
                        ? $"{count.Value:N0} for other reasons"
                        : $"{count.Value:N0} for lack of {count.Key}"
                )
        );
    }

    private static IEnumerable<string> Aggregation(FederatedSpec spec)
    {
        var rule = spec.Aggregation.Rule;
        var strategy = spec.Strategy.Type;
        if (rule != RobustRules.Mean && (strategy is FedNova.Type or QFedAvg.Type or FedBuff.Type))
            yield return $"The aggregation rule {rule} treats all updates equally, so it ignores the weights that {strategy} gives to the updates. To use those weights, set aggregation.rule to mean.";

        if (
            rule == TrimmedMean.Name
            && RobustRules.Create(spec.Aggregation)?.MinUpdates(1) > spec.Cohort.Quorum
        )
            yield return $"In a round with only {spec.Cohort.Quorum} updates (the quorum), trimmed_mean trims nothing and gives no protection against a malicious device. Raise aggregation.share or cohort.quorum.";

        if (strategy == QFedAvg.Type && rule == RobustRules.Mean)
        {
            var weight =
                Math.Pow(LowLoss, spec.Strategy.Parameters.GetValueOrDefault("q"))
                / spec.Work.LearningRate;
            var step = Math.ScaleB(1 / weight, -RoundScale.Bits(spec));
            if (step > MaxRoundingStep)
                yield return $"Training may stall when the loss is low, because small changes are lost to rounding. At a loss of {LowLoss}, qfedavg rounds a device's weight changes to multiples of {step:G2}. Lower strategy.q, or set strategy.max_loss to the highest loss that you expect.";
        }
    }

    private static IEnumerable<string> Privacy(FederatedSpec spec)
    {
        if (
            spec.Evaluation is { DevicesEvery: > 0 }
            && (spec.Secure is not null || spec.Privacy is not null)
        )
            yield return "evaluation.devices_every produces no metrics, because secure aggregation and differential privacy hide the devices' metrics. To measure the model, use 'evaluation.source: devices' or evaluation.dataset."
                + (
                    spec.Privacy is null
                        ? $" To get the devices' metrics, submit the job with {SecureDefaults.Off}."
                        : ""
                );
        if (spec is { Secure: not null, Privacy.Mechanism: NoiseMechanism.Ftrl })
            yield return "With 'mechanism: ftrl', the cluster adds the noise. Secure aggregation hides each device's update from the cluster, but not their exact sum.";

        if (
            spec.Privacy is { Type: PrivacyKind.Central }
            && spec.Cohort is { Selection: CohortSelection.Poisson, SitOutRounds: > 0 } cohort
        )
            yield return $"A device that takes part in a round must sit out before it can be sampled again. As a result, the average cohort has {cohort.Rate / (1 + (cohort.Rate * cohort.SitOutRounds)):0.#%} of all devices instead of {cohort.Rate:0.#%}. Keep cohort.quorum well below that size.";
    }

    /// <summary>Returns whether the job only collects statistics.</summary>
    public static bool HasNoModel(FederatedSpec spec) =>
        spec is { Stop.Rounds: 0, Evaluation: null };
}
