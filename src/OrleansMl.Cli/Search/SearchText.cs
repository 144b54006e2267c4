using OrleansMl.Cli.Training;
using OrleansMl.Cli.Work;
using OrleansMl.Contracts.Search;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Code.Search;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Search;
using OrleansMl.Core.Work;

namespace OrleansMl.Cli.Search;

internal static class SearchText
{
    private const int MaxShown = 10;

    /// <summary>Formats the search's progress as one line.</summary>
    public static string Line(WorkSnapshot work)
    {
        if (CodeLeaderboard.Read(work) is { } code)
            return CodeSearchText.Line(code);
        if (work is { Phase: WorkPhase.Running, Progress.Unit: ProgressText.PreparedRows })
            return $"search {work.Id}: {WorkText.Progress(work.Progress)}";
        if (Leaderboard.Of(work) is not { State: var state } board)
            return $"search {work.Id}: {work.Phase.ToString().ToLowerInvariant()}";
        var metric = state.Metrics[0];
        var ended = state.Trials.Count(trial => trial.IsEnded);
        return $"{ended} {(ended == 1 ? "trial" : "trials")}"
            + (
                board.Ranked is [var best, ..]
                    ? $", best {metric} {Leaderboard.Score(best.Metrics, best.Spread, metric)} ({board.NameOf(best)})"
                    : ""
            )
            + (
                state.Configuration.Length > 0 && state.Version is null
                    ? ", training the model"
                    : ""
            );
    }

    /// <summary>Prints the leaderboard with the final model, the baseline, notes and warnings.</summary>
    public static void Show(CliSession session, WorkSnapshot work)
    {
        session.Line(
            $"search {work.Id}: {work.Phase.ToString().ToLowerInvariant()}{(work.Error is null ? "" : $": {work.Error}")}"
        );
        if (CodeLeaderboard.Read(work) is { } code)
            CodeSearchText.Show(session, code);
        if (Leaderboard.Of(work) is not { State: var state } board)
            return;

        var rows = new List<IReadOnlyList<string>>();
        if (state.Version is { } version)
            Add($"{version}", DescribeModel(state), metric =>
                EvaluationText.Score(state.Scores, state.ConfidenceIntervals, metric)
            );
        if (state.Test is { } test)
            Add("", $"on {TextFormat.Count(test.Examples)} test rows", metric =>
                EvaluationText.Score(test.Metrics, test.ConfidenceIntervals, metric)
            );
        foreach (var trial in board.Ranked.Take(MaxShown))
            Add(
                $"{trial.Number}",
                board.NameOf(trial),
                metric => Leaderboard.Score(trial.Metrics, trial.Spread, metric),
                DurationText.Describe(trial.Seconds),
                board.RemarkOn(trial)
            );
        if (board.Ranked is [var first, ..])
            Add("-", "constant baseline", metric =>
                EvaluationText.Score(first.Baseline, null, metric)
            );
        session.Table(["trial", "model", .. board.Metrics, "duration", "notes"], rows);

        if (board.ScoreBasis is { } basis)
            session.Line(basis);
        if (board.Level is { } level)
            session.Line(level);
        EvaluationText.ShowIntervals(session, state);
        foreach (var failed in state.Trials.Where(trial => trial.Error is not null).Take(3))
            session.Line($"trial {failed.Number} ({board.NameOf(failed)}): {failed.Error}");
        foreach (var note in state.Notes)
            session.Line($"note: {note}");
        RunText.Warnings(session, state.Warnings);

        void Add(
            string trial,
            string what,
            Func<string, string> score,
            string took = "",
            string remark = ""
        ) => rows.Add([trial, what, .. board.Metrics.Select(score), took, remark]);
    }

    private static string DescribeModel(SearchState state)
    {
        var model =
            state.Chosen.Count == 1
                ? $"trial {state.Chosen.Keys.Single()}"
                : $"ensemble of {state.Chosen.Count}";
        // If time was short, its score is not comparable with those of the trials.
        var hasOneFold = state.Folds > 1 && state.Spread.Values.All(spread => spread == 0);
        return hasOneFold ? $"{model}, scored on one fold" : model;
    }
}
