using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Monitoring.Quality;

namespace OrleansMl.Core.Monitoring;

/// <summary>Evaluates a policy's rules on a version's latest closed windows to raise and clear alerts.</summary>
public static class AlertEvaluation
{
    /// <summary>Evaluates after a window has closed.</summary>
    /// <param name="profile">The profile used for counting.</param>
    /// <param name="closed">Closed windows, oldest first; the last is the one that has just closed.</param>
    /// <param name="activeAlerts">The version's active alerts.</param>
    /// <param name="streaks">The previous window's <see cref="AlertChanges.Streaks"/>.</param>
    public static AlertChanges AfterWindow(
        WatchPolicy policy,
        VersionProfile profile,
        IReadOnlyList<WindowCounts> closed,
        IReadOnlyList<AlertSnapshot> activeAlerts,
        IReadOnlyDictionary<string, int> streaks,
        DateTimeOffset now
    )
    {
        ArgumentNullException.ThrowIfNull(policy);
        ArgumentNullException.ThrowIfNull(profile);
        ArgumentNullException.ThrowIfNull(closed);
        ArgumentNullException.ThrowIfNull(activeAlerts);
        ArgumentNullException.ThrowIfNull(streaks);
        var evaluator = new AlertEvaluator(profile.Version.Name, activeAlerts, streaks, now);
        foreach (var rule in policy.Alerts.Where(r => !QualityMeasures.IsQuality(r.Measure)))
        {
            var pooled = WatchCounts.Sum(closed.TakeLast(rule.Windows))!;
            foreach (var (feature, index) in Targets(rule, profile))
                evaluator.Evaluate(
                    rule,
                    profile.Version.Version,
                    feature,
                    pooled.Rows < rule.MinimumSamples
                        ? null
                        : Measure(rule, profile, pooled, index),
                    $"{rule.Name}/{feature}",
                    $"{rule.Name}.{profile.Version.Version}.{pooled.Window}.{index}"
                );
        }

        DefaultAlerts.CheckMissingValues(evaluator, policy, profile, closed);
        DefaultAlerts.CheckDrift(evaluator, policy, profile, closed);
        return evaluator.Changes();
    }

    /// <summary>Returns the default alerts on missing values that an open window justifies already, so that a broken input is reported in seconds.</summary>
    /// <param name="profile">The profile used for counting.</param>
    /// <param name="windows">The closed windows, oldest first, followed by the next one to close.</param>
    /// <param name="activeAlerts">The version's active alerts.</param>
    public static IReadOnlyList<AlertSnapshot> RaiseEarly(
        WatchPolicy policy,
        VersionProfile profile,
        IReadOnlyList<WindowCounts> windows,
        IReadOnlyList<AlertSnapshot> activeAlerts,
        DateTimeOffset now
    )
    {
        ArgumentNullException.ThrowIfNull(policy);
        ArgumentNullException.ThrowIfNull(profile);
        var evaluator = new AlertEvaluator(
            profile.Version.Name,
            activeAlerts,
            new Dictionary<string, int>(),
            now
        );
        DefaultAlerts.CheckMissingValues(evaluator, policy, profile, windows);
        return evaluator.Changes().Raised;
    }

    private static IEnumerable<(string? Feature, int Index)> Targets(
        AlertRule rule,
        VersionProfile profile
    )
    {
        if (rule.Measure is WatchMeasure.OutlierShare or WatchMeasure.OutOfDistributionShare)
            return [(null, 0)];
        return profile
            .Features.Select((feature, index) => (Feature: (string?)feature.Name, Index: index))
            .Where(target =>
                profile.Features[target.Index] is var feature
                && feature.IsMeasuredBy(rule)
                && !(DefaultAlerts.IsDrift(rule.Measure) && feature.IsFreeText())
            );
    }

    private static double? Measure(
        AlertRule rule,
        VersionProfile profile,
        WindowCounts counts,
        int index
    )
    {
        if (rule.Metric is not null)
            return WatchMeasures.AnomalyRate(profile, counts);

        var measure = rule.Measure;
        if (measure == WatchMeasure.OutlierShare)
            return (double)counts.Outliers / counts.Rows;
        if (measure == WatchMeasure.OutOfDistributionShare)
            return WatchMeasures.OutOfDistributionShare(counts);

        var feature = profile.Features[index];
        var counted = counts.Features[index];
        if (measure == WatchMeasure.MissingDifference)
            return WatchMeasures.MissingShare(feature, counted, counts.Rows)
                - (feature.ExpectedMissing ?? 0);
        return WatchMeasures.Of(feature, counted).TryGetValue(measure, out var value)
            ? value
            : null;
    }
}
