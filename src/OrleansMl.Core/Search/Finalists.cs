using OrleansMl.Contracts.Search;
using OrleansMl.Core.Training;

namespace OrleansMl.Core.Search;

/// <summary>Decides which trials may become the final model.</summary>
internal static class Finalists
{
    /// <summary>Returns the complete trials, the best first, behind any unfinished trial that clearly beats them all on its folds.</summary>
    /// <param name="state">The search.</param>
    /// <param name="hasConstraints">Whether there are constraints, which are only measured for complete trials.</param>
    public static List<SearchTrial> Of(SearchState state, bool hasConstraints)
    {
        var ranked = TrialRanking
            .Order(state.Trials.Where(trial => trial.Folds > 0), state.Metrics)
            .ToList();
        var complete = ranked.FindAll(trial => trial.IsDone);
        if (complete.Count == 0)
            return ranked;
        if (hasConstraints || state.Metrics is not [var metric])
            return complete;

        var spread = StandardDeviation(complete[0].FoldScores);
        return ranked.Find(Leads) is { } leader ? [leader, .. complete] : complete;

        // A leader also displaces the ensemble, so a lucky fold must not suffice. A variant of a known family needs two folds.
        bool Leads(SearchTrial trial)
        {
            if (trial.IsDone || trial.IsPruned)
                return false;

            var scores = new PruningBaseline(metric, trial.FoldScores);
            if (!complete.TrueForAll(other => scores.Beats(other.FoldScores, spread)))
                return false;

            return !complete.Exists(other => other.Space == trial.Space)
                || scores.ClearlyBeats(complete[0].FoldScores);
        }
    }

    /// <summary>Adds a note for each chosen trial that was not scored on all folds.</summary>
    public static SearchState NoteUnfinished(SearchState state, IEnumerable<SearchTrial> chosen) =>
        state with
        {
            Notes =
            [
                .. state.Notes,
                .. chosen
                    .Where(trial => !trial.IsDone)
                    .Select(trial =>
                        $"Trial {trial.Number} ({trial.Space}) was chosen although it was scored on only {trial.Folds} of {state.Folds} folds, so its trial score is less certain. Increase the time budget so that the trial can be scored on all folds."
                    ),
            ],
        };

    /// <summary>Adds a note on why the final model is a single trial other than the best one.</summary>
    public static SearchState NoteUnselectedBestTrial(
        SearchState state,
        SearchTrial best,
        SearchTrial chosen
    )
    {
        var note =
            $"Trial {best.Number} ranks first, but trial {chosen.Number} became the final model. The search selects ensemble members by their {(state.HasNumbers ? "error" : "log loss")} over all scored rows, and it selected only trial {chosen.Number}. To get the top-ranked trial, set 'ensemble: 1' in the search document.";
        return state with { Notes = [.. state.Notes, note] };
    }

    /// <summary>Adds a note that the final training is not expected to end within the budget.</summary>
    public static SearchState NoteLate(SearchState state, SearchTrial best)
    {
        var note =
            $"Trial {best.Number} ({best.Space}) is trained on all rows even if that exceeds the time budget.";
        return state with { Notes = [.. state.Notes, note] };
    }

    /// <summary>Adds a note that the best trial was passed over to keep the budget.</summary>
    public static SearchState NoteTooSlow(SearchState state, SearchTrial best, double seconds)
    {
        var note = FormattableString.Invariant(
            $"Trial {best.Number} ({best.Space}) scored best, but its final training would take about {seconds:0} s, which the time budget does not allow. A faster model was chosen. Increase the budget to get the better one."
        );
        return state with { Notes = [.. state.Notes, note] };
    }

    private static double StandardDeviation(IReadOnlyList<double> scores)
    {
        if (scores.Count < 2)
            return double.PositiveInfinity;

        var mean = scores.Average();
        return Math.Sqrt(scores.Sum(score => (score - mean) * (score - mean)) / (scores.Count - 1));
    }
}
