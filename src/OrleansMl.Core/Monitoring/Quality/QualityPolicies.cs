using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Contracts.Serving.Watching;

namespace OrleansMl.Core.Monitoring.Quality;

/// <summary>Finds and checks the parts of a serving policy that use ground truth.</summary>
public static class QualityPolicies
{
    private static readonly QualityPolicy Default = new();
    private static readonly TrafficPolicy NoRouting = new();
    private static readonly TimeSpan DefaultWait = TimeSpan.FromDays(60);

    /// <summary>Returns how predictions are stored, or null if they are not. An A/B test or a canary with a quality rule implies the defaults.</summary>
    public static QualityPolicy? Of(ServingPolicy policy) =>
        policy.Watch?.Quality
        ?? (
            policy.Traffic is { Split.Count: > 1 } or { Canary.MaxQualityDrop: not null }
                ? Default
                : null
        );

    /// <summary>Returns the traffic section in effect. Quality monitoring needs prediction IDs, so it implies an empty one.</summary>
    public static TrafficPolicy? TrafficOf(ServingPolicy policy) =>
        policy.Traffic ?? (policy.Watch?.Quality is null ? null : NoRouting);

    /// <summary>Returns the settings of continuous training; null if it is off.</summary>
    public static RetrainingPolicy? RetrainingOf(ServingPolicy policy) =>
        policy.Retraining is { IsStopped: false } active ? active : null;

    public static TimeSpan WaitOf(RetrainingPolicy policy) =>
        policy.WaitSeconds is { } seconds ? TimeSpan.FromSeconds(seconds) : DefaultWait;

    /// <summary>Returns the time before which a prediction must lie for its outcome to be learned.</summary>
    public static DateTimeOffset MatureBefore(RetrainingPolicy policy, DateTimeOffset now) =>
        policy.DefaultOutcome is null ? DateTimeOffset.MaxValue : now - WaitOf(policy);

    /// <summary>Returns how long after a prediction its outcome is accepted. A default outcome can be replaced for as long as it was awaited.</summary>
    public static TimeSpan FeedbackPeriodOf(ServingPolicy policy)
    {
        var period = TimeSpan.FromSeconds((policy.Traffic ?? NoRouting).FeedbackWindowSeconds);
        return policy.Retraining is { } retraining
            ? new[]
            {
                period,
                WaitOf(retraining) * (retraining.DefaultOutcome is null ? 1 : 2),
            }.Max()
            : period;
    }

    /// <summary>
    /// Returns how long ground truth is accepted, and predictions are kept for it. Unless the policy has a window of its own, that is the
    /// default waiting time, because a short deadline would make the live quality that of the quick outcomes.
    /// </summary>
    public static TimeSpan GroundTruthPeriodOf(ServingPolicy policy) =>
        policy.Retraining is null
        && Of(policy) is not null
        && (policy.Traffic ?? NoRouting).FeedbackWindowSeconds == NoRouting.FeedbackWindowSeconds
            ? DefaultWait
            : FeedbackPeriodOf(policy);

    /// <summary>
    /// Completes a new policy. One that omits continuous training keeps it, so that changing another section does not stop it. Continuous
    /// training needs every prediction to be stored.
    /// </summary>
    public static ServingPolicy KeepRetraining(ServingPolicy current, ServingPolicy next)
    {
        next = next with { Retraining = next.Retraining ?? current.Retraining };
        if (RetrainingOf(next) is null)
            return next;

        var watch = next.Watch ?? new();
        return next with
        {
            Watch = watch with { Quality = (watch.Quality ?? Default) with { Sample = 1 } },
        };
    }

    /// <summary>Lists the metrics that a policy names, with their keys.</summary>
    public static IEnumerable<(string Key, string Metric)> ListMetrics(ServingPolicy policy)
    {
        foreach (var rule in (policy.Watch?.Alerts ?? []).Where(rule => rule.Metric is not null))
            yield return ($"watch.alerts, 'metric' of the rule '{rule.Name}'", rule.Metric!);
        if (policy.Traffic?.Canary?.QualityMetric is { } metric)
            yield return ("traffic.canary.qualityMetric", metric);
    }

    /// <summary>Returns the settings that none of the versions in use supports. Unchanged ones are not checked, so that they block no other change.</summary>
    public static IEnumerable<string> FindProblems(
        ServingPolicy current,
        ServingPolicy next,
        IReadOnlyList<LiveTask> versions
    )
    {
        // Released policies set watch.quality on models with plain tensors, so for those, only the ground truth is rejected.
        if (
            next.Watch?.Quality is not null
            && current.Watch?.Quality is null
            && FindCommon(versions, task =>
                task.Evaluator.ExpectedTruth is null ? task.Unsupported : null
            )
                is { } reason
        )
            yield return $"watch.quality: {reason}";

        foreach (var (key, metric) in ListMetrics(next).Except(ListMetrics(current)))
        {
            if (FindCommon(versions, task => task.CheckMetric(metric)) is { } problem)
                yield return $"{key}: {problem}";
        }

        if (next.Traffic?.Canary is not { QualityMetric: { } deciding } canary)
            yield break;
        if (canary.MaxQualityDrop is null)
            yield return "traffic.canary.qualityMetric: has no effect without maxQualityDrop.";
        if (QualityMeasures.IsLowerBetter(deciding) is null)
            yield return $"traffic.canary.qualityMetric: expected a metric whose higher or lower values are always better, got '{deciding}'.";
    }

    /// <summary>Returns a warning for each rule whose measure none of the versions has.</summary>
    public static IEnumerable<string> FindWarnings(
        ServingPolicy policy,
        IReadOnlyList<LiveTask> versions
    )
    {
        foreach (var rule in policy.Watch?.Alerts ?? [])
        {
            if (
                rule.Metric is null
                && QualityMeasures.IsQuality(rule.Measure)
                && FindCommon(versions, task =>
                    task.CheckMetric(QualityMeasures.NameOf(rule.Measure))
                )
                    is { } problem
            )
                yield return $"watch.alerts: the rule '{rule.Name}' cannot fire: {problem}";
        }
    }

    private static string? FindCommon(
        IReadOnlyList<LiveTask> versions,
        Func<LiveTask, string?> check
    ) =>
        versions.Count > 0 && versions.All(task => check(task) is not null)
            ? check(versions[0])
            : null;
}
