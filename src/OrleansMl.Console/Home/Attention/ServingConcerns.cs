using OrleansMl.Console.Layout;
using OrleansMl.Console.Models;
using OrleansMl.Core.Monitoring;

namespace OrleansMl.Console.Home.Attention;

/// <summary>Describes the problems of a served model.</summary>
internal static class ServingConcerns
{
    public static IEnumerable<Concern> Of(ModelActivity activity)
    {
        var model = activity.Model;
        var page = $"models/{activity.Model}";
        if (activity.Problem is { } problem)
            yield return new Concern(
                "bad",
                "Not loaded",
                $"A version of model {model} cannot be loaded.",
                page
            )
            {
                Detail = problem,
            };

        if (activity.IsFailing)
            yield return new Concern(
                "bad",
                "Errors",
                $"{DisplayFormat.Share(activity.FailedShare)} of the requests to model {model} failed in the last five minutes ({DisplayFormat.Count(activity.Calls.Failed)} of {DisplayFormat.Count(activity.Count)}).",
                page
            );

        if (activity.Alerts is { Newest: [var newest, ..] } alerts)
            yield return new Concern(
                "warn",
                "Alert",
                $"Model {model} has {(alerts.Count == 1 ? "an active alert" : $"{DisplayFormat.Count(alerts.Count)} active alerts")}.",
                $"{page}#alerts"
            )
            {
                Detail = alerts.Summary ?? AlertText.Summarize(alerts.Newest),
                At = newest.RaisedAt,
            };
    }
}
