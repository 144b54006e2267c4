using System.Text.Json;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Incidents;
using static System.FormattableString;

namespace OrleansMl.Core.Monitoring.Inputs;

/// <summary>Decides whether a fault of a version's inputs deserves an alert, and creates or continues it.</summary>
public sealed class InputAlerts(VersionProfile profile)
{
    // Below these effects, an incident that sound data can show too is harmless.
    private const double MinEffect = 0.01;
    private const double MinEffectOfDrift = 0.03;

    private readonly SamplePlan _plan = profile.Sampling!;

    /// <summary>Returns whether a new fault deserves an alert.</summary>
    public static bool Matters(Incident fault, EstimatedEffect? effect)
    {
        var mayBeDrift =
            fault.Cause
            is IncidentCause.Jump
                or IncidentCause.LostRelation
                or IncidentCause.NewCategories;
        if (fault.IsCertain)
            return true;
        return effect is null
            ? !mayBeDrift
            : effect.Size >= (mayBeDrift ? MinEffectOfDrift : MinEffect);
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
        var alert = active ?? Open(fault, inputs[0], since, now);
        if (fault.Cause is IncidentCause.MissingValues)
            alert = alert with { Measure = WatchMeasure.MissingDifference };
        if (alert.Cause == NameOf(fault.Cause) || alert.FeatureView is not null)
            alert = alert with { Inputs = [.. (alert.Inputs ?? []).Union(inputs)] };

        // An effect that was measured on outcomes is better than any estimate.
        if (effect is not null && alert.IsEffectMeasured != true)
            alert = alert with
            {
                Effect = effect.LossIncrease,
                IsEffectMeasured = false,
                Severity = DiagnosedAlerts.SeverityOf(effect.Size),
            };
        return alert with { Value = fault.Fraction, Fraction = fault.Fraction };
    }

    public static string NameOf(IncidentCause cause) =>
        JsonNamingPolicy.SnakeCaseLower.ConvertName($"{cause}");

    internal static IncidentCause CauseOf(AlertSnapshot alert) =>
        Enum.GetValues<IncidentCause>()
            .FirstOrDefault(each => NameOf(each) == alert.Cause, IncidentCause.Jump);

    private AlertSnapshot Open(
        Incident fault,
        string input,
        DateTimeOffset since,
        DateTimeOffset now
    )
    {
        var cause = NameOf(fault.Cause);
        var key = Invariant($"{cause}.{fault.Columns[0]}");
        return DiagnosedAlerts.Create(profile.Version, AlertKinds.Input, key, since, now) with
        {
            Cause = cause,
            Feature = input,
            FeatureView = _plan.ViewOf(fault),
            Severity = AlertSeverities.Warning,
        };
    }
}
