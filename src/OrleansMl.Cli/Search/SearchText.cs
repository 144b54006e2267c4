using OrleansMl.Cli.Training;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Search;

namespace OrleansMl.Cli.Search;

/// <summary>Searches as people read them.</summary>
internal static class SearchText
{
    private const int Shown = 10;

    private static readonly Dictionary<string, double> Nothing = [];

    /// <summary>One line on how far it is.</summary>
    public static string Line(WorkSnapshot work)
    {
        if (Leaderboard.Of(work) is not { State: var state } board)
            return $"search {work.Id}: {work.Phase.ToString().ToLowerInvariant()}";
        var metric = state.Metrics[0];
        return $"{state.Trials.Count(trial => trial.IsEnded)} trials"
            + (
                board.Ranked is [var best, ..]
                    ? $", best {metric} {Leaderboard.Score(best.Metrics, best.Spread, metric)} ({best.Space})"
                    : ""
            )
            + (
                state.Configuration.Length > 0 && state.Version is null
                    ? ", training the model"
                    : ""
            );
    }

    /// <summary>The best trials beside constant answers, what became of them, and what to do next.</summary>
    public static void Show(CliSession session, WorkSnapshot work)
    {
        session.Line(
            $"search {work.Id}: {work.Phase.ToString().ToLowerInvariant()}{(work.Error is null ? "" : $": {work.Error}")}"
        );
        if (Leaderboard.Of(work) is not { State: var state } board)
            return;
        var rows = new List<IReadOnlyList<string>>();
        if (state.Version is { } version)
            Add(
                $"{version}",
                (state.Chosen.Count > 1 ? $"ensemble of {state.Chosen.Count}" : "best trial")
                    // If time was short, its score is not comparable with those of the trials.
                    + (
                        state.Folds > 1 && state.Spread.Values.All(spread => spread == 0)
                            ? ", scored on one fold"
                            : ""
                    ),
                state.Scores,
                state.Spread
            );
        if (state.Test is { } test)
            Add("", $"on {TextFormat.Count(test.Examples)} test rows", test.Metrics, Nothing);
        foreach (var trial in board.Ranked.Take(Shown))
            Add(
                $"{trial.Number}",
                trial.Space,
                trial.Metrics,
                trial.Spread,
                TextFormat.Seconds(trial.Seconds),
                board.RemarkOn(trial)
            );
        if (board.Ranked is [var first, ..])
            Add("-", "constant baseline", first.Baseline, Nothing);
        session.Table(["trial", "what", .. board.Metrics, "took", "in the model"], rows);
        if (board.Level is { } level)
            session.Line(level);
        foreach (var failed in state.Trials.Where(trial => trial.Error is not null).Take(3))
            session.Line($"trial {failed.Number} ({failed.Space}): {failed.Error}");
        foreach (var note in state.Notes)
            session.Line($"note: {note}");
        RunText.Warnings(session, state.Warnings);

        void Add(
            string trial,
            string what,
            IReadOnlyDictionary<string, double> metrics,
            IReadOnlyDictionary<string, double> spread,
            string took = "",
            string remark = ""
        ) =>
            rows.Add([
                trial,
                what,
                .. board.Metrics.Select(metric => Leaderboard.Score(metrics, spread, metric)),
                took,
                remark,
            ]);
    }
}
