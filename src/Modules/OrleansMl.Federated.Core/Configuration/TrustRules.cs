using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Privacy;
using OrleansMl.Federated.Core.Rounds.Robust;
using OrleansMl.Federated.Core.Rounds.Strategies;
using OrleansMl.Updates.Secure;

namespace OrleansMl.Federated.Core.Configuration;

/// <summary>Detects incompatible protections, where one hides data that another must inspect.</summary>
internal static class TrustRules
{
    /// <summary>Bounded by the number of holders that a secret share can address.</summary>
    private const int MaxDevices = ShamirShares.MostHolders + 1;

    /// <summary>The job's state and its offers list the devices that sit out, at about two bytes each.</summary>
    private const int MaxSittingOut = 1_000_000;

    public static IEnumerable<FederatedProblem> Find(FederatedSpec spec) =>
        [
            .. Aggregation(spec),
            .. spec.Secure is { } secure ? Secure(spec, secure) : [],
            .. spec.Secure is null ? [] : FindUnmaskable(spec),
            .. spec.Privacy is { } privacy ? Privacy(spec, privacy) : [],
            .. spec.Privacy is { Mechanism: NoiseMechanism.Ftrl } ? Ftrl(spec) : [],
        ];

    private static IEnumerable<FederatedProblem> Aggregation(FederatedSpec spec)
    {
        string? problem = null;
        try
        {
            RobustRules.CheckQuorum(spec.Aggregation, spec.Cohort.Quorum);
        }
        catch (InvalidInputException error)
        {
            problem = error.Message;
        }
        if (problem is not null)
            yield return new("aggregation.rule", problem);
        if (spec.Aggregation.Rule != RobustRules.Mean && spec.Strategy.Type == Scaffold.Type)
            yield return new(
                "aggregation.rule",
                $"{Scaffold.Type} must average the devices' control variates, so it cannot use robust aggregation: expected {RobustRules.Mean}, got {spec.Aggregation.Rule}."
            );
    }

    private static IEnumerable<FederatedProblem> Secure(FederatedSpec spec, SecureSpec secure)
    {
        const string Unmasked =
            $"To let the cluster read each device's update instead, submit the job with {SecureDefaults.Off}.";
        if (secure.RingBits is not (32 or 64))
            yield return new("secure.ring_bits", $"expected 32 or 64, got {secure.RingBits}.");
        else if (FindOverflow(spec, secure) is { } overflow)
            yield return new("secure.ring_bits", overflow);
        // Allow for the steps after the first, plus one spare for a silo failure.
        var min = secure.StepTime * (secure.Mode is SecureMode.Active ? 6 : 5);
        if (spec.Cohort.Deadline < min)
            yield return new(
                "secure.step_seconds",
                $"the round's deadline is too short for all steps of secure aggregation: expected cohort.deadline_seconds of at least {min.TotalSeconds:0} for steps of {secure.StepTime.TotalSeconds:0} s, got {spec.Cohort.Deadline.TotalSeconds:0}. {Unmasked}"
            );
        if (spec.Cohort.Quorum < SecureGroup.Least)
            yield return new(
                "cohort.quorum",
                $"secure aggregation requires at least {SecureGroup.Least} devices, got {spec.Cohort.Quorum}. Raise cohort.size and cohort.quorum. {Unmasked}"
            );
        if (Math.Ceiling(spec.Cohort.Size * spec.Cohort.Overprovision) > MaxDevices)
            yield return new(
                "cohort.size",
                $"secure aggregation supports at most {MaxDevices:N0} devices per round, including over-provisioning. {Unmasked}"
            );
    }

    /// <summary>Finds the settings that cannot work if the server sees only the sum of the updates.</summary>
    public static IEnumerable<FederatedProblem> FindUnmaskable(FederatedSpec spec)
    {
        const string Blind = "with secure aggregation the server sees only masked updates";
        if (spec.Aggregation.Rule != RobustRules.Mean)
            yield return new(
                "aggregation.rule",
                $"{Blind} and can only sum them: expected {RobustRules.Mean}, got {spec.Aggregation.Rule}."
            );
        if (spec.Update.Encoding is not (UpdateEncoding.Float32 or UpdateEncoding.RandomMask))
            yield return new(
                "update.encoding",
                $"secure aggregation requires all devices to send the same weight indices with the same quantization scale: expected float32 or random_mask, got {spec.Update.Encoding}."
            );
        if (spec.Strategy.Type is QFedAvg.Type or FedNova.Type or Scaffold.Type)
            yield return new(
                "strategy.type",
                $"{Blind}, but {spec.Strategy.Type} needs to read values from each individual device. Choose fedavg or another mean-based strategy."
            );
        if (spec.Strategy.Type == FedBuff.Type)
            yield return new(
                "strategy.type",
                $"{FedBuff.Type} cannot be combined with secure aggregation. This strategy mixes updates from different rounds, so their masks would not cancel out. Choose another strategy or disable secure aggregation."
            );
        if (spec.Durability is UpdateDurability.Memory)
            yield return new(
                "durability",
                "expected 'group' or 'each', got 'memory'. With secure aggregation, updates must be persisted: if a silo loses some masked updates, it cannot unmask the sum of the others."
            );
        if (spec.Privacy?.Adaptive is not null)
            yield return new(
                "privacy.adaptive",
                $"adaptive clipping needs to know how many updates were clipped, but {Blind} and cannot count the clipped ones. Remove this setting or disable secure aggregation."
            );
        var screening = spec.Screening;
        foreach (
            var (key, on) in ((string, bool)[])
                [
                    ("max_norm", screening.MaxNorm > 0),
                    ("outlier_factor", screening.OutlierFactor > 0),
                    ("min_cosine", screening.MinCosine > -1),
                    ("max_loss_ratio", screening.MaxLossRatio > 0),
                ]
        )
            if (on)
                yield return new(
                    $"screening.{key}",
                    $"{Blind}, so it cannot screen them; remove this setting or disable secure aggregation."
                );
    }

    /// <summary>Explains why the sum of all updates could overflow the ring, or returns null if it cannot.</summary>
    public static string? FindOverflow(FederatedSpec spec, SecureSpec secure)
    {
        try
        {
            var devices = (int)Math.Ceiling(spec.Cohort.Size * spec.Cohort.Overprovision);
            var fits = new RingQuantizer(
                secure.RingBits,
                secure.Levels,
                secure.ValueRange
            ).LargestWeight(devices);

            // With differential privacy, all updates have equal weight.
            var weight = spec.Privacy is null ? spec.Work.MaxExamples : 1;
            if (weight <= fits)
                return null;

            return $"{secure.RingBits}-bit integers can't hold the sum of {devices} updates with {secure.Levels} levels and a weight of up to {weight}: the largest weight that avoids overflow is {fits}. Lower work.max_examples or secure.levels, or set ring_bits: 64.";
        }
        catch (ArgumentException error)
        {
            return error.Message;
        }
    }

    private static IEnumerable<FederatedProblem> Privacy(FederatedSpec spec, PrivacySpec privacy)
    {
        // The noise is calibrated to one device's sensitivity in a plain sum of clipped updates.
        if (spec.Strategy.Type is QFedAvg.Type or FedNova.Type or Scaffold.Type or FedBuff.Type)
            yield return new(
                "strategy.type",
                $"the privacy noise is calibrated for equally weighted updates, but {spec.Strategy.Type} does not weight updates equally; choose fedavg or another mean-based strategy."
            );
        if (privacy.Type is PrivacyKind.Central && spec.Aggregation.Rule != RobustRules.Mean)
            yield return new(
                "aggregation.rule",
                $"the privacy noise is calibrated for a mean of clipped updates: expected {RobustRules.Mean}, got {spec.Aggregation.Rule}."
            );
        if (privacy.Type is PrivacyKind.Central && spec.Screening.OutlierFactor > 0)
            yield return new(
                "screening.outlier_factor",
                "outlier screening uses the exact norms of the updates, which would break the privacy guarantee. Remove this setting, and use privacy.clip to limit the norms."
            );
        if (privacy.Accountant == PrivacyAccountants.Pld && privacy.Delta < PldAccountant.MinDelta)
            yield return new(
                "privacy.delta",
                $"the pld accountant needs a delta of at least {PldAccountant.MinDelta}, got {privacy.Delta}. Raise delta, or set 'accountant: rdp'."
            );
        if (privacy.DeviceEpsilon > 0 && spec.Cohort.Selection is CohortSelection.Arrival)
            yield return new(
                "privacy.device_epsilon",
                "per-device privacy budgets work only if the server samples the devices for each round: expected cohort.selection to be 'sample' or 'poisson', got 'arrival'."
            );
    }

    private static IEnumerable<FederatedProblem> Ftrl(FederatedSpec spec)
    {
        var cohort = spec.Cohort;
        if (cohort.Selection is CohortSelection.Poisson)
            yield return new(
                "cohort.selection",
                "'mechanism: ftrl' gains nothing from Poisson sampling: expected 'arrival' or 'sample', got 'poisson'."
            );
        if (cohort.SitOutRounds == 0 && spec.Stop.Rounds > 1)
            yield return new(
                "cohort.sit_out_rounds",
                "'mechanism: ftrl' limits how often a device takes part: expected at least 1, got 0. The higher it is, the less noise is needed. Start with a quarter of the number of devices, divided by cohort.size."
            );
        if ((long)cohort.SitOutRounds * cohort.Size > MaxSittingOut)
            yield return new(
                "cohort.sit_out_rounds",
                $"at most {MaxSittingOut:N0} devices can sit out: expected at most {MaxSittingOut / cohort.Size:N0} rounds for this cohort.size, got {cohort.SitOutRounds:N0}."
            );
        if (spec.Privacy!.Adaptive is not null)
            yield return new(
                "privacy.adaptive",
                "'mechanism: ftrl' needs a fixed clipping norm; remove this setting."
            );
        if (spec.Durability is UpdateDurability.Memory)
            yield return new(
                "durability",
                "'mechanism: ftrl' must know every device that contributed: expected 'group' or 'each', got 'memory'."
            );
    }
}
