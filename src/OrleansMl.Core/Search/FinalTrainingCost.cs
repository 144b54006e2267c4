using OrleansMl.Contracts.Search;

namespace OrleansMl.Core.Search;

/// <summary>Estimates how long the final model takes to train, from the durations of its trials.</summary>
internal static class FinalTrainingCost
{
    private const double MinOverheadSeconds = 2;
    private const double MaxOverheadFraction = 0.2;

    /// <summary>
    /// Returns the seconds spent outside training: starting a worker, checking for leakage, exporting and registering. The first trial
    /// started a worker too, and its duration shows how fast this machine is.
    /// </summary>
    public static double OverheadSeconds(SearchState state, TimeSpan budget)
    {
        var first = state.Trials.FirstOrDefault(trial => trial.Folds > 0)?.Seconds ?? 0;
        return Math.Max(
            MinOverheadSeconds,
            Math.Min(1 + first, MaxOverheadFraction * budget.TotalSeconds)
        );
    }

    /// <summary>Returns the seconds to train trials again on some folds, and once on all rows.</summary>
    public static double Seconds(IEnumerable<SearchTrial> trials, int folds) =>
        trials.Sum(trial => trial.Seconds / Math.Max(1, trial.Folds) * (folds + 1));
}
