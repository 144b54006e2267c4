using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Models;
using OrleansMl.Core.Monitoring;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Outcomes;
using static System.FormattableString;

namespace OrleansMl.Retraining.Core.Decisions;

/// <summary>Groups held rows into incidents, and keeps the alert on them.</summary>
public static class HeldIncidents
{
    private const int MaxIncidents = 100;

    /// <summary>Returns a reason with the most frequent cause.</summary>
    public static HoldReason FindMain(IReadOnlyList<HoldReason> reasons) =>
        reasons.GroupBy(reason => reason.Cause).MaxBy(same => same.Count())!.First();

    /// <summary>Returns the state after rows were held back.</summary>
    /// <param name="reasons">The reason for each row.</param>
    /// <param name="heldVersion">The version of the held dataset that added them.</param>
    public static RetrainingState Record(
        RetrainingState state,
        RetrainedTask champion,
        IReadOnlyList<HoldReason> reasons,
        int heldVersion,
        DateTimeOffset now
    )
    {
        var model = champion.Version.Id.Name;
        var main = FindMain(reasons);
        var subjects = reasons.SelectMany(reason => reason.Subjects).Distinct();
        var advice = champion.CanLearn(main.Cause)
            ? $"If the rows are right, run 'oml model retrain {model} --accept'."
            : "Report their outcomes again as corrections.";

        // A second cause is a second incident, so that accepting one does not accept the other.
        var continued =
            state is { HeldAlert: { } active, Incidents: [.., var last] }
            && (active.Cause is HoldReason.RolledBack) == (main.Cause is HoldReason.RolledBack)
            && last.Subjects.Intersect(main.Subjects).Any()
                ? last
                : null;
        var incident = new HeldIncident(
            continued?.FirstVersion ?? heldVersion,
            [.. subjects.Union(continued?.Subjects ?? [])]
        );
        var alert = continued is null
            ? DiagnosedAlerts.Create(
                champion.Version.Id,
                AlertKinds.Retraining,
                main.Cause,
                now,
                now
            )
            : state.HeldAlert!;
        return state with
        {
            Incidents =
            [
                .. state.Incidents.SkipLast(continued is null ? 0 : 1).TakeLast(MaxIncidents - 1),
                incident,
            ],
            HeldAlert = alert with
            {
                Version = champion.Version.Id.Version,
                Cause = main.Cause,
                Severity = AlertSeverities.Warning,
                Feature = main.Inputs is [var input, ..] ? input : null,
                Inputs = main.Inputs.Count > 0 ? main.Inputs : null,
                Value = alert.Value + reasons.Count,
                Until = now,
                Message = Invariant(
                    $"Continuous training holds back {Plurals.Count((long)alert.Value + reasons.Count, "row")} in the dataset '{RetrainingNames.HeldDataset(model)}'. {main.Message} {advice}"
                ),
            },
        };
    }
}
