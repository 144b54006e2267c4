using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Outcomes;

namespace OrleansMl.Retraining.Core.Decisions;

/// <summary>
/// Says which uncollected outcomes count toward the next cycle. One that waits counts when it arrives and when it passes the horizon, but
/// not in between, so that it neither starts cycles endlessly nor is forgotten.
/// </summary>
public static class DueOutcomes
{
    /// <summary>Returns how long after the last cycle or prediction the count can still grow without a report.</summary>
    public static TimeSpan FindLag(RetrainingPolicy policy, RetrainingState state)
    {
        var wait = policy.DefaultOutcome is null ? TimeSpan.Zero : QualityPolicies.WaitOf(policy);
        return
            state is { Collecting.YoungFrom: not null, Delays.MatureAge: { } horizon }
            && horizon > wait
            ? horizon
            : wait;
    }

    /// <summary>Returns ranges that have no prediction in common.</summary>
    public static IEnumerable<PredictionRange> List(
        RetrainingPolicy policy,
        RetrainingState state,
        DateTimeOffset now
    )
    {
        var waited = PredictionRange.All with
        {
            Before = QualityPolicies.MatureBefore(policy, now),
        };
        if (policy.DefaultOutcome is not null)
            yield return waited with
            {
                IsOpen = true,
            };

        if (state.Collecting is not { At: { } last, YoungFrom: { } young })
        {
            yield return waited;
            yield break;
        }

        yield return waited with
        {
            Before = young,
        };
        yield return waited with
        {
            From = young,
            KnownAfter = last,
        };
        var lag = FindLag(policy, state);
        if (lag > TimeSpan.Zero)
            yield return new(young > last - lag ? young : last - lag, now - lag) { KnownBy = last };
    }

    /// <summary>Returns the ranges of the other outcomes.</summary>
    public static IEnumerable<PredictionRange> ListWaiting(
        RetrainingPolicy policy,
        RetrainingState state,
        DateTimeOffset now
    )
    {
        var waited = QualityPolicies.MatureBefore(policy, now);
        if (policy.DefaultOutcome is not null)
            yield return PredictionRange.All with
            {
                From = waited,
            };

        if (state.Collecting is not { At: { } last, YoungFrom: { } young })
            yield break;

        var seen = new PredictionRange(young, waited) { KnownBy = last };
        var lag = FindLag(policy, state);
        if (lag == TimeSpan.Zero)
        {
            yield return seen;
            yield break;
        }

        yield return seen with
        {
            Before = last - lag,
        };
        yield return seen with
        {
            From = young > now - lag ? young : now - lag,
        };
    }
}
