using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Monitoring;
using OrleansMl.Core.Outcomes;
using static System.FormattableString;

namespace OrleansMl.Retraining.Core.Decisions;

/// <summary>Decides when a failed attempt to collect outcomes is repeated, and when that is an alert.</summary>
public static class FailedCollections
{
    private const string Cause = "collect_failed";
    private const int FailuresForAlert = 3;
    private const double FirstPauseSeconds = 2;
    private const double MaxPauseSeconds = 600;

    /// <summary>Returns the state after a failure. The pause doubles with each.</summary>
    public static CollectingState Record(
        CollectingState state,
        ModelVersionId champion,
        string error,
        DateTimeOffset now
    )
    {
        var failures = state.Failures + 1;
        var pause = Math.Min(MaxPauseSeconds, FirstPauseSeconds * Math.Pow(2, state.Failures));
        state = state with { Failures = failures, RetryAt = now.AddSeconds(pause) };
        if (failures < FailuresForAlert)
            return state;

        var alert = state.FailureAlert
            ?? DiagnosedAlerts.Create(champion, AlertKinds.Retraining, Cause, now, now);
        return state with
        {
            FailureAlert = alert with
            {
                Cause = Cause,
                Severity = AlertSeverities.Warning,
                Value = failures,
                Bound = FailuresForAlert,
                Until = now,
                Message = Invariant(
                    $"The last {failures} cycles could not collect the outcomes, which stay stored: {error.TrimEnd('.')}."
                ),
            },
        };
    }

    /// <summary>Returns the state without failures.</summary>
    public static CollectingState Clear(CollectingState state) =>
        state with
        {
            Failures = 0,
            RetryAt = null,
            FailureAlert = null,
        };
}
