using System.Globalization;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Training.Evaluators;
using static System.FormattableString;

namespace OrleansMl.Core.Monitoring.Quality;

/// <summary>Evaluates a policy's quality rules on each version's latest closed outcome windows.</summary>
public static class QualityAlerts
{
    /// <summary>Evaluates after a window has closed.</summary>
    /// <param name="policy">The model's policy, which must have a quality section.</param>
    /// <param name="windows">Outcome windows up to at least the closed one. Later ones are ignored.</param>
    /// <param name="closed">The closed window's start, in seconds since 1970.</param>
    /// <param name="aliases">The model's aliases.</param>
    /// <param name="activeAlerts">The active quality alerts.</param>
    /// <param name="streaks">The previous window's <see cref="AlertChanges.Streaks"/>.</param>
    public static AlertChanges AfterWindow(
        string model,
        WatchPolicy policy,
        IReadOnlyList<QualityWindow> windows,
        IReadOnlyDictionary<int, TaskEvaluator> evaluators,
        long closed,
        IReadOnlyDictionary<string, int> aliases,
        IReadOnlyList<AlertSnapshot> activeAlerts,
        IReadOnlyDictionary<string, int> streaks,
        DateTimeOffset now
    )
    {
        ArgumentNullException.ThrowIfNull(policy);
        ArgumentNullException.ThrowIfNull(windows);
        ArgumentNullException.ThrowIfNull(aliases);
        ArgumentNullException.ThrowIfNull(activeAlerts);
        var evaluator = new AlertEvaluator(model, activeAlerts, streaks, now);
        var seconds = policy.Quality?.WindowSeconds ?? 0;
        foreach (var rule in policy.Alerts.Where(r => QualityMeasures.IsQuality(r.Measure)))
        {
            var first = closed - ((rule.Windows - 1L) * seconds);
            var pooled = windows
                .Where(window => window.Begin >= first && window.Begin <= closed)
                .GroupBy(window => window.Version)
                .ToDictionary(
                    group => group.Key,
                    group =>
                        Measure(
                            rule,
                            evaluators[group.Key],
                            QualityMeasures.Sum(group.Select(window => window.Tally))
                        )
                );
            var versions = pooled
                .Keys.Union(activeAlerts.Where(a => a.Rule == rule.Name).Select(a => a.Version))
                .Order();
            var baseline = Baseline(rule, aliases);
            foreach (var version in versions)
            {
                // Do not compare the baseline with itself.
                if (rule.Baseline is not null && version == baseline)
                    continue;
                evaluator.Evaluate(
                    rule,
                    version,
                    feature: null,
                    Value(rule, pooled, version, baseline),
                    Invariant($"{rule.Name}/{version}"),
                    Invariant($"{rule.Name}.{version}.q{closed}")
                );
            }
        }
        return evaluator.Changes();
    }

    private static double? Value(
        AlertRule rule,
        Dictionary<int, double?> pooled,
        int version,
        int? baseline
    )
    {
        var own = pooled.GetValueOrDefault(version);
        if (rule.Baseline is null)
            return own;
        return baseline is { } other ? own - pooled.GetValueOrDefault(other) : null;
    }

    private static double? Measure(AlertRule rule, TaskEvaluator evaluator, MetricSums sums) =>
        sums.Rows >= rule.MinimumSamples
            ? evaluator.Estimate(sums, rule.Metric ?? QualityMeasures.NameOf(rule.Measure))?.Value
            : null;

    private static int? Baseline(AlertRule rule, IReadOnlyDictionary<string, int> aliases) =>
        rule.Baseline is not { } named ? null
        : aliases.TryGetValue(named, out var aliased) ? aliased
        : int.TryParse(named, CultureInfo.InvariantCulture, out var number) ? number
        : null;
}
