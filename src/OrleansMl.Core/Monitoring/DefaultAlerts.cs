using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Monitoring;

/// <summary>
/// The default rules on drift and missing values. Each threshold is a difference that matters in practice, raised by what sampling noise can
/// cause with the rows at hand. For an input that is checked for incidents, they are silent: they raise no alert, and start only the flows that ask for drift.
/// </summary>
public static class DefaultAlerts
{
    /// <summary>The name of the rule on inputs with more missing values than the reference.</summary>
    public const string MissingValues = "default-missing-values";

    /// <summary>The name of the rule on inputs whose values have drifted.</summary>
    public const string InputDrift = "default-input-drift";

    /// <summary>The PSI that conventionally marks a large shift.</summary>
    public const double LargePsi = 0.25;

    private const string NoSeverity = "none";
    private const double LargeMissingDifference = 0.1;
    private const double AllMissing = 0.999;

    // Noise exceeds its allowance in about e^-14, or one in a million, measurements.
    private const double Surprise = 14;

    // The newest windows are pooled up to these sizes, so that a model with little traffic is checked too.
    private const int PooledForMissing = 200;
    private const int PooledForDrift = 1_000;
    private const int MinRowsForMissing = 20;
    private const int MinRows = 100;
    private const int MinRowsPerBin = 5;

    /// <summary>Returns whether one of the default rules raised an alert.</summary>
    public static bool Includes(AlertSnapshot alert)
    {
        ArgumentNullException.ThrowIfNull(alert);
        return alert.Rule is MissingValues or InputDrift;
    }

    /// <summary>Returns whether an alert only starts flows.</summary>
    public static bool IsSilent(AlertSnapshot alert) => alert.Severity == NoSeverity;

    public static AlertSnapshot Silence(AlertSnapshot alert) =>
        alert with
        {
            Severity = NoSeverity,
        };

    /// <summary>Checks the inputs for which the policy has no rule on missing values.</summary>
    internal static void CheckMissingValues(
        AlertEvaluator evaluator,
        WatchPolicy policy,
        VersionProfile profile,
        IReadOnlyList<WindowCounts> windows
    )
    {
        if (!IsEnabled(policy, MissingValues))
            return;

        var own = policy
            .Alerts.Where(rule => rule.Measure is WatchMeasure.MissingDifference)
            .ToList();
        var pooled = Pool(windows, PooledForMissing);
        foreach (var (index, feature) in profile.Features.Index())
        {
            if (
                feature.IsOutput
                || feature.DescribedInput is not null
                || own.Exists(feature.IsMeasuredBy)
            )
                continue;

            var needed = feature.ExpectedMissing is null ? MinRows : MinRowsForMissing;
            var value =
                WatchMeasures.MissingShare(feature, pooled.Features[index], pooled.Rows)
                - (feature.ExpectedMissing ?? 0);
            var rule = new AlertRule
            {
                Name = MissingValues,
                Measure = WatchMeasure.MissingDifference,
                Above =
                    value > LargeMissingDifference
                        ? MissingThreshold(feature, pooled.Rows)
                        : LargeMissingDifference,
            };
            Evaluate(evaluator, rule, profile, pooled, index, pooled.Rows < needed ? null : value);
        }
    }

    /// <summary>Checks the inputs for drift, unless the policy has a drift rule.</summary>
    internal static void CheckDrift(
        AlertEvaluator evaluator,
        WatchPolicy policy,
        VersionProfile profile,
        IReadOnlyList<WindowCounts> windows
    )
    {
        if (!IsEnabled(policy, InputDrift) || policy.Alerts.Any(rule => IsDrift(rule.Measure)))
            return;

        var pooled = Pool(windows, PooledForDrift);
        foreach (var (index, feature) in profile.Features.Index())
        {
            if (
                feature.IsOutput
                || feature.IsDate
                || feature.Expected.Count == 0
                || feature.IsFreeText()
            )
                continue;

            var counts = pooled.Features[index];
            var rows = Math.Min(counts.Count, pooled.Rows);
            var rule = new AlertRule
            {
                Name = InputDrift,
                Measure = WatchMeasure.Psi,
                Above = LargePsi + PsiNoise(feature, Math.Max(1, rows)),
            };
            double? value =
                rows < Math.Max(MinRows, MinRowsPerBin * feature.BinCount)
                    ? null
                    : DistributionDistances.PopulationStability(counts.Bins, feature.Expected);
            Evaluate(evaluator, rule, profile, pooled, index, value);
        }
    }

    /// <summary>Returns whether a measure compares two distributions.</summary>
    public static bool IsDrift(WatchMeasure measure) =>
        measure is WatchMeasure.Psi or WatchMeasure.JensenShannon or WatchMeasure.LInfinity;

    private static bool IsEnabled(WatchPolicy policy, string name) =>
        policy.DefaultAlerts != false && policy.Alerts.All(rule => rule.Name != name);

    private static void Evaluate(
        AlertEvaluator evaluator,
        AlertRule rule,
        VersionProfile profile,
        WindowCounts pooled,
        int index,
        double? value
    )
    {
        var version = profile.Version.Version;
        var feature = profile.Features[index].Name;
        evaluator.Evaluate(
            rule,
            version,
            feature,
            value,
            $"{rule.Name}/{feature}",
            $"{rule.Name}.{version}.{pooled.Window}.{index}"
        );
    }

    private static WindowCounts Pool(IReadOnlyList<WindowCounts> windows, int rows)
    {
        var pooled = windows[^1];
        for (var i = windows.Count - 2; i >= 0 && pooled.Rows < rows; i--)
            pooled = WatchCounts.Add(pooled, windows[i]);
        return pooled;
    }

    /// <summary>Finds the difference beyond which the Chernoff bound, exp(−n · KL), rules out chance.</summary>
    private static double MissingThreshold(FeatureProfile feature, long rows)
    {
        // Without a reference, an input may well be sparse: only one that never has a value is suspect.
        if (feature.ExpectedMissing is not { } expected)
            return AllMissing;

        var size = 1 / ((1.0 / rows) + (1.0 / feature.ReferenceRows));
        var usual = ((expected * feature.ReferenceRows) + 1) / (feature.ReferenceRows + 2);
        var low = usual;
        var high = 1.0;
        while (high - low > 1e-4)
        {
            var share = (low + high) / 2;
            var divergence =
                (share * Math.Log(share / usual))
                + ((1 - share) * Math.Log((1 - share) / (1 - usual)));
            (low, high) = size * divergence > Surprise ? (low, share) : (share, high);
        }
        return Math.Max(LargeMissingDifference, high - expected);
    }

    /// <summary>Returns the PSI that rows from the reference's own population can reach.</summary>
    private static double PsiNoise(FeatureProfile feature, long rows)
    {
        var reference = Math.Max(1, Math.Min(feature.ReferenceRows, feature.Expected.Sum()));

        // PSI is about (1/n + 1/m) times a chi-squared variable, whose tail Laurent and Massart (2000) bound.
        var degrees = feature.BinCount - 1;
        var tail = degrees + (2 * Math.Sqrt(degrees * Surprise)) + (2 * Surprise);
        var sampling = tail * ((1.0 / rows) + (1.0 / reference));
        if (!feature.CategoriesComplete)
            return sampling;

        // Names and IDs keep bringing new values. Twice the Good-Turing estimate of their fraction is allowed for.
        var unseen = Math.Clamp(
            2.0 * (feature.Singletons + 1) / reference,
            DistributionDistances.MinShare,
            1
        );
        return sampling + (2 * unseen * Math.Log(unseen / DistributionDistances.MinShare));
    }
}
