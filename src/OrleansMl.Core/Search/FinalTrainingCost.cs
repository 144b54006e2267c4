using OrleansMl.Contracts.Search;
using OrleansMl.Core.Training.Configuration.Kinds;
using OrleansMl.Core.Training.Validation;

namespace OrleansMl.Core.Search;

/// <summary>Estimates how long the final model takes to train, from the durations of its trials.</summary>
internal static class FinalTrainingCost
{
    private const double MinOverheadSeconds = 1.2;
    private const double MaxOverheadFraction = 0.2;

    /// <summary>How much longer a fit on all rows takes than one on a fold's training rows.</summary>
    private const double AllRows = 1.3;

    /// <summary>
    /// Returns the seconds spent outside training: checking for leakage, exporting and registering. The first trial ran code for the
    /// first time too, and its duration shows how fast this machine is.
    /// </summary>
    public static double OverheadSeconds(SearchState state, TimeSpan budget)
    {
        var first = state.Trials.FirstOrDefault(trial => trial.Folds > 0)?.Seconds ?? 0;
        return Math.Max(
            MinOverheadSeconds,
            Math.Min(1 + (first / 2), MaxOverheadFraction * budget.TotalSeconds)
        );
    }

    /// <summary>Returns the seconds to train trials again on some folds, and once on all rows, several fits at a time.</summary>
    /// <param name="growthOf">Returns how much longer a trial's fit takes because the final model has more rows than its sample.</param>
    public static double Seconds(
        IEnumerable<SearchTrial> trials,
        int folds,
        int parallelFits,
        Func<SearchTrial, double> growthOf
    )
    {
        var fits = trials
            .Select(trial =>
                (Fold: trial.Seconds / Math.Max(1, trial.Folds), Final: AllRows * growthOf(trial))
            )
            .ToList();
        return Math.Max(
            fits.Sum(fit => fit.Fold * (folds + fit.Final)) / parallelFits,
            fits.DefaultIfEmpty().Max(fit => fit.Fold * fit.Final)
        );
    }

    /// <summary>Returns how much longer a trial's model takes to fit on a multiple of its rows, on which it may also get more trees.</summary>
    public static double Growth(SearchTrial trial, NamedSpace space, double rowsFactor)
    {
        if (rowsFactor <= 1 || trial.BestIteration <= 0)
            return rowsFactor;
        if (
            space.Space.GetConfig(trial.Values)
            is not { ModelType: ModelType.Trees, Trees: var trees }
        )
            return rowsFactor;

        var tried = Math.Min(
            trees.NumIterations,
            trial.BestIteration + (trees.EarlyStoppingRounds ?? 0)
        );
        return rowsFactor
            * SampleScaling.Rounds(trial.BestIteration, rowsFactor, trees.NumIterations)
            / tried;
    }
}
