using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Models;
using OrleansMl.Core.Monitoring.Quality;

namespace OrleansMl.Core.Outcomes;

/// <summary>Decides how long predictions and their versions are kept, so that they can be explained.</summary>
public static class ExplainablePeriod
{
    // People ask about a decision long after its outcome is known.
    private static readonly TimeSpan Minimum = TimeSpan.FromDays(60);

    private static readonly double DefaultWindow = new TrafficPolicy().FeedbackWindowSeconds;

    /// <summary>Returns how long a prediction stays once its outcome is settled. A policy with a feedback window of its own can shorten that.</summary>
    public static TimeSpan Of(ServingPolicy policy) =>
        QualityPolicies.GroundTruthPeriodOf(policy) is var period
        && period < Minimum
        && QualityPolicies.RetrainingOf(policy) is not null
        && (policy.Traffic?.FeedbackWindowSeconds ?? DefaultWindow) == DefaultWindow
            ? Minimum
            : period;

    /// <summary>Returns the versions that lost the alias <c>champion</c> within that period, the latest first.</summary>
    public static IEnumerable<int> FindServed(
        ModelSnapshot model,
        ServingPolicy policy,
        DateTimeOffset now
    )
    {
        var since = now - Of(policy);
        return model
            .History.Where(move => move.Alias == PromotionPolicy.ChampionAlias && move.At >= since)
            .Select(move => move.From)
            .OfType<int>()
            .Distinct();
    }
}
