using OrleansMl.Console.Layout;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Monitoring;

namespace OrleansMl.Console.Models;

/// <summary>How a model is doing.</summary>
/// <param name="Kind">The outcome's color: good, warn, bad, or empty.</param>
/// <param name="Label">A word or two for a pill.</param>
/// <param name="Sentence">What is wrong, or that nothing is; without the model's name.</param>
public sealed record ModelHealth(string Kind, string Label, string Sentence)
{
    private const int MaxProblemLength = 200;

    /// <summary>The health of a model without recent requests or alerts.</summary>
    public static ModelHealth Idle { get; } =
        new("", "idle", "No requests in the last five minutes.");

    /// <summary>Whether somebody should look at the model.</summary>
    public bool NeedsAttention => Kind is "warn" or "bad";

    /// <summary>Returns the health of a model; null stands for one without activity.</summary>
    public static ModelHealth Of(ModelActivity? activity)
    {
        if (activity is null)
            return Idle;

        var alerts = activity.Alerts is { } active
            ? active.Summary ?? AlertText.Summarize(active.Newest)
            : "";
        var requests =
            $"{DisplayFormat.Count(activity.Count)} request{(activity.Count == 1 ? "" : "s")} in the last five minutes";
        return activity switch
        {
            { Problem: { } problem } => new(
                "bad",
                "not loaded",
                problem.Length > MaxProblemLength ? $"{problem[..MaxProblemLength]}…" : problem
            ),
            { IsFailing: true } => new(
                "bad",
                "requests failing",
                $"{DisplayFormat.Share(activity.FailedShare)} of {requests} failed. {alerts}".TrimEnd()
            ),
            { IsRejecting: true }
                when activity.Alerts?.Newest.Any(alert => alert.Kind is AlertKinds.Rejections)
                    != true => new(
                "bad",
                "requests rejected",
                $"{DisplayFormat.Count(activity.Calls.Rejected)} of {DisplayFormat.Count(activity.Count + activity.Calls.Rejected)} requests in the last five minutes were rejected, the latest because {activity.Calls.LastRejection}. {alerts}".TrimEnd()
            ),
            { Alerts: { } raised } => new(
                raised.Newest.Any(alert => alert.Severity == AlertSeverities.Critical)
                    ? "bad"
                    : "warn",
                LabelOf(raised),
                alerts
            ),
            { Count: 0 } => Idle,
            _ => new("good", "healthy", $"{requests}, and no alerts."),
        };
    }

    private static string LabelOf(ActiveAlerts alerts)
    {
        if (
            alerts.Newest.MaxBy(AlertText.RankOf) is
            { Kind: { } kind, Measure: not WatchMeasure.MissingDifference }
        )
            return kind switch
            {
                AlertKinds.Input => "broken input",
                AlertKinds.Rejections => "requests rejected",
                AlertKinds.Labels => "suspect labels",
                _ => "poor quality",
            };
        if (alerts.Newest.Any(alert => alert.Measure is WatchMeasure.MissingDifference))
            return "missing inputs";

        // Only some alerts are listed, and the others may be of any kind.
        if (alerts.Newest.Count(alert => DefaultAlerts.IsDrift(alert.Measure)) == alerts.Count)
            return "drift";
        return alerts.Count == 1 ? "1 alert" : $"{DisplayFormat.Count(alerts.Count)} alerts";
    }
}
