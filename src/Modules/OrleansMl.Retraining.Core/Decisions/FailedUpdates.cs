using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Monitoring;
using OrleansMl.Core.Outcomes;
using static System.FormattableString;

namespace OrleansMl.Retraining.Core.Decisions;

/// <summary>Raises an alert if cycles keep failing after they have collected their outcomes, however well the champion does.</summary>
public static class FailedUpdates
{
    private const string Cause = "update_failed";
    private const int FailuresForAlert = 3;

    /// <summary>Returns the progress after a failure.</summary>
    public static ChampionProgress Record(
        ChampionProgress progress,
        ModelVersionId champion,
        string error,
        DateTimeOffset now
    )
    {
        var failures = progress.Failures + 1;
        if (failures < FailuresForAlert)
            return progress with { Failures = failures };

        var alert = progress.FailureAlert
            ?? DiagnosedAlerts.Create(champion, AlertKinds.Retraining, Cause, now, now);
        return progress with
        {
            Failures = failures,
            FailureAlert = alert with
            {
                Cause = Cause,
                Severity = AlertSeverities.Warning,
                Value = failures,
                Bound = FailuresForAlert,
                Until = now,
                Message = Invariant(
                    $"The last {failures} cycles have failed, so version {champion.Version} learns nothing: {error.TrimEnd('.')}."
                ),
            },
        };
    }

    /// <summary>Returns the state without failures.</summary>
    public static RetrainingState Clear(RetrainingState state) =>
        state with
        {
            Progress = state.Progress with { Failures = 0, FailureAlert = null },
        };
}
