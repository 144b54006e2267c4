using OrleansMl.Contracts.Search;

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
    public static double Seconds(IEnumerable<SearchTrial> trials, int folds, int parallelFits)
    {
        var perFold = trials.Select(trial => trial.Seconds / Math.Max(1, trial.Folds)).ToList();
        return Math.Max(
            perFold.Sum() * (folds + AllRows) / parallelFits,
            perFold.DefaultIfEmpty().Max() * AllRows
        );
    }
}
