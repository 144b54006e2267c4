using OrleansMl.Contracts.Code;
using OrleansMl.Core.Code.Search;
using OrleansMl.Core.Documents;

namespace OrleansMl.Cli.Search;

/// <summary>Prints searches over a script's or notebook's parameters.</summary>
internal static class CodeSearchText
{
    private const int MaxShown = 20;
    private const int ShownErrors = 3;

    /// <summary>Returns one line of progress.</summary>
    public static string Line(CodeSearchState state) =>
        $"trials: {CodeLeaderboard.Count(state)}"
        + (state.Best is { } best ? $"; best {state.Metric} {CodeLeaderboard.Score(best)}" : "");

    /// <summary>Prints the leaderboard.</summary>
    public static void Show(CliSession session, CodeSearchState state)
    {
        string[] names = [.. state.Trials.Take(1).SelectMany(trial => trial.Values.Keys)];
        session.Table(
            ["trial", state.Metric, .. names, "duration", "status"],
            CodeLeaderboard
                .Rank(state)
                .Take(MaxShown)
                .Select(
                    IReadOnlyList<string> (trial) =>
                        [
                            $"{trial.Number}",
                            CodeLeaderboard.Score(trial),
                            .. names.Select(name => trial.Values.GetValueOrDefault(name, "")),
                            trial.Seconds > 0 ? DurationText.Describe(trial.Seconds) : "",
                            CodeLeaderboard.Status(trial),
                        ]
                )
        );

        session.Line($"trials: {CodeLeaderboard.Count(state)}");
        if (state.Best is { } best)
            session.Line(
                $"best: trial {best.Number}, task {best.Task}{(best.RunId is null ? "" : $", MLflow run {best.RunId}")}"
            );
        foreach (
            var failed in state.Trials.Where(trial => trial.Error is not null).Take(ShownErrors)
        )
            session.Line($"trial {failed.Number} (task {failed.Task}): {failed.Error}");
        foreach (var note in state.Notes)
            session.Line($"note: {note}");
    }
}
