using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Watching;

namespace OrleansMl.Core.Monitoring.Quality;

/// <summary>Computes quality window boundaries.</summary>
public static class QualityClock
{
    /// <summary>For this many windows, outcomes may have only one class without an alert.</summary>
    public const int OneClassWindows = 3;

    /// <summary>Returns the start of the window that contains a timestamp, in seconds since 1970.</summary>
    public static long Begin(QualityPolicy policy, DateTimeOffset at)
    {
        ArgumentNullException.ThrowIfNull(policy);
        var seconds = at.ToUnixTimeSeconds();
        return seconds - (seconds % policy.WindowSeconds);
    }

    /// <summary>Returns the start of the oldest retained window.</summary>
    public static long Oldest(QualityPolicy policy, DateTimeOffset at) =>
        Begin(policy, at) - ((long)policy.KeptWindows * policy.WindowSeconds);

    /// <summary>Returns the start of the oldest retained window of predictions. Outcomes that arrive last still have a past to be compared with.</summary>
    public static long OldestByPrediction(
        ServingPolicy serving,
        QualityPolicy policy,
        DateTimeOffset at
    ) =>
        Math.Min(
            Oldest(policy, at),
            Begin(policy, at - (2 * QualityPolicies.FeedbackPeriodOf(serving)))
        );
}
