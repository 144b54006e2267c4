using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Incidents;
using static System.FormattableString;

namespace OrleansMl.Core.Monitoring.Inputs;

/// <summary>Groups the incidents of a block into faults, so that one failed source raises one alert, however many columns it breaks.</summary>
public sealed class FaultGroups(VersionProfile profile, WatchPolicy policy)
{
    private readonly SamplePlan _plan = profile.Sampling!;

    /// <summary>Returns the faults, each with the active alert that it continues.</summary>
    public IEnumerable<(Incident Fault, AlertSnapshot? Active)> Of(
        BlockFindings findings,
        IReadOnlyList<AlertSnapshot> active
    )
    {
        List<(Incident Incident, AlertSnapshot? Active)> reportable = [];
        foreach (var incident in findings.Incidents.Where(each => !HasOwnRule(each)))
        {
            var continued = active.FirstOrDefault(alert => Continues(incident, alert));
            if (continued is not null || !findings.IsUnconfirmed(incident))
                reportable.Add((incident, continued));
        }

        // A group takes the cause of its first incident, and a stuck source explains the others.
        return reportable
            .OrderBy(each => each.Incident.Cause is not IncidentCause.Stuck)
            .GroupBy(each => each.Active?.Id ?? SourceOf(each.Incident))
            .Select(same =>
                (Incident.Combine([.. same.Select(each => each.Incident)]), same.First().Active)
            );
    }

    /// <summary>Returns whether an alert rule of the policy already reports these missing values.</summary>
    private bool HasOwnRule(Incident incident)
    {
        if (incident.Cause is not IncidentCause.MissingValues)
            return false;

        var input = _plan.Inputs[incident.Columns[0]];
        var feature = profile.Features.First(each =>
            each.Name == (input.Matrix ?? input.Tensor.Name)
        );
        return policy.Alerts.Any(rule =>
            rule.Measure is WatchMeasure.MissingDifference && feature.IsMeasuredBy(rule)
        );
    }

    private bool Continues(Incident incident, AlertSnapshot alert)
    {
        var cause = InputAlerts.CauseOf(alert);

        // The features of a stale view show it in different ways.
        if (
            cause is IncidentCause.Stuck
            && alert.FeatureView is not null
            && alert.FeatureView == _plan.ViewOf(incident)
        )
            return true;
        return Incident.AreAlike(cause, incident.Cause)
            && incident.Columns.Any(column =>
                alert.Inputs!.Contains(_plan.Inputs[column].Tensor.Name)
            );
    }

    /// <summary>Returns a key that new incidents share if one failed source explains them all.</summary>
    private string SourceOf(Incident incident) =>
        _plan.ViewOf(incident)
        ?? (
            incident.Cause
                is IncidentCause.Stuck
                    or IncidentCause.MissingValues
                    or IncidentCause.Placeholder
                    or IncidentCause.Zeros
                ? $"{incident.Cause}"
                : Invariant($"{incident.Cause} {incident.Columns[0]}")
        );
}
