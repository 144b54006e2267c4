using System.Text.Json;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Incidents;
using OrleansMl.Core.Operations;
using static System.FormattableString;

namespace OrleansMl.Core.Monitoring.Inputs;

/// <summary>Turns the incidents of a block into alerts, one for each fault.</summary>
public sealed class InputAlerts(VersionProfile profile, WatchPolicy policy)
{
    private const int MaxListed = 5;

    // Below these effects, an incident that sound data can show too is harmless.
    private const double MinEffect = 0.01;
    private const double MinEffectOfDrift = 0.03;

    private readonly SamplePlan _plan = profile.Sampling!;

    /// <summary>Groups incidents into faults, each with the active alert that it continues.</summary>
    public IEnumerable<(Incident Fault, AlertSnapshot? Active)> Group(
        BlockFindings findings,
        IReadOnlyList<AlertSnapshot> active
    ) =>
        findings
            .Incidents.Where(incident => !HasOwnRule(incident))
            .Select(incident =>
                (
                    Incident: incident,
                    Active: active.FirstOrDefault(alert => Continues(incident, alert))
                )
            )
            .Where(each => each.Active is not null || !findings.IsUnconfirmed(each.Incident))
            .OrderBy(each => each.Incident.Cause is not IncidentCause.Stuck)
            .GroupBy(each => each.Active?.Id ?? SourceOf(each.Incident))
            .Select(same =>
                (Incident.Combine([.. same.Select(each => each.Incident)]), same.First().Active)
            );

    /// <summary>Returns whether a new fault deserves an alert.</summary>
    public static bool Matters(Incident fault, EstimatedEffect? effect)
    {
        var mayBeDrift =
            fault.Cause
            is IncidentCause.Jump
                or IncidentCause.LostRelation
                or IncidentCause.NewCategories;
        return fault.IsCertain
            || (
                effect is null
                    ? !mayBeDrift
                    : effect.Size >= (mayBeDrift ? MinEffectOfDrift : MinEffect)
            );
    }

    /// <summary>Returns the feature view that supplies all of a fault's inputs, or null.</summary>
    public string? ViewOf(Incident fault) =>
        fault
            .Columns.Select(column => _plan.Inputs[column].Tensor.Feature?.View)
            .Distinct()
            .ToList()
            is [var only]
            ? only
            : null;

    /// <summary>Describes a fault and its effect on the predictions.</summary>
    /// <param name="newest">The time of the newest row of its feature view, if it has one.</param>
    public string Describe(
        Incident fault,
        EstimatedEffect? effect,
        DateTimeOffset? newest,
        DateTimeOffset now
    )
    {
        List<string> sentences = [fault.Sentence];
        var others = fault
            .Columns.Skip(1)
            .Distinct()
            .Select(column => $"'{_plan.Inputs[column].Column.Name}'")
            .ToList();
        if (
            others.Count > 0
            && fault.Cause is not (IncidentCause.Swapped or IncidentCause.LostRelation)
        )
            sentences.Add(
                $"It also affects {string.Join(", ", others.Take(MaxListed))}{(others.Count > MaxListed ? Invariant($" and {others.Count - MaxListed} more") : "")}."
            );
        if (ViewOf(fault) is { } view)
            sentences.Add(
                newest is { } time
                    ? Invariant(
                        $"The values come from the feature view {view}, whose newest row is from {time.UtcDateTime:yyyy-MM-dd HH:mm} UTC, {DurationText.Describe((now - time).TotalSeconds)} ago."
                    )
                    : $"The values come from the feature view {view}."
            );
        if (effect is not null)
            sentences.Add(effect.Description);
        return string.Join(' ', sentences);
    }

    /// <summary>Returns a fault's alert without its message.</summary>
    /// <param name="active">The alert that the fault continues, or null.</param>
    public AlertSnapshot ToAlert(
        Incident fault,
        AlertSnapshot? active,
        EstimatedEffect? effect,
        DateTimeOffset since,
        DateTimeOffset now
    )
    {
        List<string> inputs =
        [
            .. fault.Columns.Select(column => _plan.Inputs[column].Tensor.Name).Distinct(),
        ];
        var cause = NameOf(fault.Cause);
        var alert = active
            ?? DiagnosedAlerts.Create(
                profile.Version,
                AlertKinds.Input,
                Invariant($"{cause}.{fault.Columns[0]}"),
                since,
                now
            ) with
            {
                Cause = cause,
                Feature = inputs[0],
                FeatureView = ViewOf(fault),
                Severity = AlertSeverities.Warning,
            };
        alert = alert with
        {
            Measure =
                fault.Cause is IncidentCause.MissingValues
                    ? WatchMeasure.MissingDifference
                    : alert.Measure,
            Inputs =
                alert.Cause == cause || alert.FeatureView is not null
                    ? [.. (alert.Inputs ?? []).Union(inputs)]
                    : alert.Inputs,
            Value = fault.Fraction,
            Fraction = fault.Fraction,
        };
        return effect is null || alert.IsEffectMeasured == true
            ? alert
            : alert with
            {
                Effect = effect.LossIncrease,
                IsEffectMeasured = false,
                Severity = DiagnosedAlerts.SeverityOf(effect.Size),
            };
    }

    public static string NameOf(IncidentCause cause) =>
        JsonNamingPolicy.SnakeCaseLower.ConvertName($"{cause}");

    internal static IncidentCause CauseOf(AlertSnapshot alert) =>
        Enum.GetValues<IncidentCause>()
            .FirstOrDefault(each => NameOf(each) == alert.Cause, IncidentCause.Jump);

    private bool HasOwnRule(Incident incident) =>
        incident.Cause is IncidentCause.MissingValues
        && _plan.Inputs[incident.Columns[0]] is var input
        && profile.Features.First(feature => feature.Name == (input.Matrix ?? input.Tensor.Name))
            is var feature
        && policy.Alerts.Any(rule =>
            rule.Measure is WatchMeasure.MissingDifference && feature.IsMeasuredBy(rule)
        );

    private bool Continues(Incident incident, AlertSnapshot alert)
    {
        var cause = CauseOf(alert);

        // The features of a stale view show it in different ways.
        if (
            cause is IncidentCause.Stuck
            && alert.FeatureView is not null
            && alert.FeatureView == ViewOf(incident)
        )
            return true;
        return Incident.AreAlike(cause, incident.Cause)
            && incident.Columns.Any(column =>
                alert.Inputs!.Contains(_plan.Inputs[column].Tensor.Name)
            );
    }

    /// <summary>Returns a key that new incidents share if one failed source explains them all.</summary>
    private string SourceOf(Incident incident) =>
        ViewOf(incident)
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
