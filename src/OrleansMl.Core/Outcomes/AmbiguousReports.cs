using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Monitoring;
using OrleansMl.Core.Operations;

namespace OrleansMl.Core.Outcomes;

/// <summary>Keeps an alert while reports without an ID are taken for retries, although each may be the outcome of a new case.</summary>
public static class AmbiguousReports
{
    public const string Advice =
        "Give each report an 'id' that its retries keep, as the clients do, or report by prediction ID.";

    private const string Cause = "ambiguous_reports";

    /// <summary>Returns the state after a cycle.</summary>
    /// <param name="hasAddedRows">Whether the cycle has collected rows, which ends an incident. An idle one leaves its alert.</param>
    public static RetrainingState Review(
        RetrainingState state,
        ModelVersionId champion,
        bool hasAddedRows,
        DateTimeOffset now
    )
    {
        var collecting = state.Collecting;
        var added = state.AmbiguousOutcomes - collecting.SeenAmbiguous;
        var alert = added > 0 || !hasAddedRows ? collecting.AmbiguityAlert : null;
        if (added > 0)
        {
            var count = added + (long)(alert?.Value ?? 0);
            alert = (
                alert ?? DiagnosedAlerts.Create(champion, AlertKinds.Retraining, Cause, now, now)
            ) with
            {
                Cause = Cause,
                Severity = AlertSeverities.Warning,
                Value = count,
                Until = now,
                Message =
                    $"{Plurals.Count(count, "report")} without an ID equaled the last one of a key that had been predicted again, and counted as repeated. New cases with the same outcome are thus not learned. {Advice}",
            };
        }

        return state with
        {
            Collecting = collecting with
            {
                SeenAmbiguous = state.AmbiguousOutcomes,
                AmbiguityAlert = alert,
            },
        };
    }
}
