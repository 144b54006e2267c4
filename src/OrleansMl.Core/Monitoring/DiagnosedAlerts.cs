using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Watching;
using static System.FormattableString;

namespace OrleansMl.Core.Monitoring;

/// <summary>What the default alerts that name a cause have in common.</summary>
public static class DiagnosedAlerts
{
    private const double WarningEffect = 0.05;
    private const double CriticalEffect = 0.25;

    /// <summary>Returns whether a policy asks for these alerts.</summary>
    public static bool AreEnabled(WatchPolicy policy) =>
        policy.DefaultAlerts != false && policy.LegacyAlerts != true;

    /// <summary>Returns the severity of a relative increase of the loss, which may be unknown.</summary>
    public static string SeverityOf(double? effect) =>
        effect switch
        {
            < WarningEffect => AlertSeverities.Low,
            >= CriticalEffect => AlertSeverities.Critical,
            _ => AlertSeverities.Warning,
        };

    /// <summary>Starts an alert. Its measure is a placeholder, because the HTTP API requires one.</summary>
    /// <param name="subject">Distinguishes the alerts of one kind that begin together.</param>
    public static AlertSnapshot Create(
        ModelVersionId version,
        string kind,
        string subject,
        DateTimeOffset since,
        DateTimeOffset now
    )
    {
        var rule = $"default-{kind}";
        return new AlertSnapshot
        {
            Id = Invariant(
                $"{rule}.{version.Version}.{since.ToUnixTimeSeconds()}.{subject}.{now.ToUnixTimeMilliseconds():x}"
            ),
            Model = version.Name,
            Version = version.Version,
            Rule = rule,
            Kind = kind,
            Measure = kind is AlertKinds.Quality or AlertKinds.Labels
                ? WatchMeasure.Accuracy
                : WatchMeasure.OutlierShare,
            Value = 0,
            Bound = 0,
            RaisedAt = now,
            Since = since,
        };
    }

    /// <summary>Describes the step from the active alerts to those that should be active.</summary>
    public static AlertChanges Change(
        IReadOnlyList<AlertSnapshot> active,
        IReadOnlyList<AlertSnapshot> next,
        DateTimeOffset now,
        string? reason = null
    ) =>
        new(
            next,
            [.. next.ExceptBy(active.Select(alert => alert.Id), alert => alert.Id)],
            [
                .. active
                    .ExceptBy(next.Select(alert => alert.Id), alert => alert.Id)
                    .Select(alert => alert with { ClearedAt = now, Reason = reason }),
            ],
            new Dictionary<string, int>()
        );
}
