using OrleansMl.Contracts.Search;
using OrleansMl.Core.Training;

namespace OrleansMl.Core.Search;

/// <summary>Decides which trials may become the final model.</summary>
internal static class Finalists
{
    /// <summary>Returns the complete trials, the best first, behind any unfinished trial that beats them all on its folds.</summary>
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

        return ranked.Find(Leads) is { } leader ? [leader, .. complete] : complete;

        // The only evidence on a family counts as it is. A variant of a known family must lead by more than noise.
        bool Leads(SearchTrial trial)
        {
            if (trial.IsDone || trial.IsPruned)
                return false;

            var scores = new FoldRival(metric, trial.FoldScores);
            return complete.Exists(other => other.Space == trial.Space)
                ? scores.ClearlyBeats(complete[0].FoldScores)
                : scores.Beats(complete[0].FoldScores);
        }
    }
}
