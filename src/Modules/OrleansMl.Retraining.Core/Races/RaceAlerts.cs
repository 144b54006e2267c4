using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Monitoring;
using OrleansMl.Core.Outcomes.Races;
using static System.FormattableString;

namespace OrleansMl.Retraining.Core.Races;

/// <summary>Raises an alert when the race is lost. It lasts until a version other than a constant keeps up.</summary>
public static class RaceAlerts
{
    public const string Cause = "behind_baseline";

    /// <summary>Returns the race's state, with the alert that it calls for.</summary>
    public static RaceState Review(Cycle cycle, DateTimeOffset now)
    {
        var race = new Race(cycle);
        var state = race.State;
        var champion = cycle.Champion.Version.Id;
        if (race.FindDefeats() is [var defeat, ..])
        {
            var effect = defeat.Rival > 0 ? (defeat.Served / defeat.Rival) - 1 : (double?)null;
            var remedy =
                state.Replacement is { } next && next.Champion == champion.Version
                    ? Invariant(
                        $" Version {next.Version}, {next.Describe()}, {(next.IsProposed || !cycle.Snapshot.MayServe(next.Version) ? "is proposed as its replacement" : "replaces it")}."
                    )
                    : "";
            var alert = (
                state.Alert
                ?? DiagnosedAlerts.Create(champion, AlertKinds.Retraining, Cause, now, now)
            ) with
            {
                Cause = Cause,
                Severity = effect is > 0.05
                    ? DiagnosedAlerts.SeverityOf(effect)
                    : AlertSeverities.Warning,
                Value = defeat.Served,
                Bound = defeat.Rival,
                Effect = effect,
                IsEffectMeasured = true,
                Until = now,
                Message = Invariant(
                    $"Version {champion.Version} is worse than {(defeat.Winner is ReplacementKind.Rule ? "the rule" : "doing nothing")}: {defeat.Finding}.{remedy}"
                ),
            };
            return state with { Alert = alert };
        }

        RaceTally[] tallies = [state.AgainstConstant, state.AgainstFirst];
        var keepsUp =
            !(cycle.ServesFallback && state.Promoted?.Kind is ReplacementKind.Constant)
            && !tallies.Any(tally => tally.IsLost(race.Loss))
            && (!race.Loss.RatesConstants || race.Describe() is not null);
        return keepsUp ? state with { Alert = null } : state;
    }
}
