using OrleansMl.Contracts.Search;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Core.Search;

internal static class TrialRanking
{
    /// <summary>Returns the scored trials, best first.</summary>
    public static IEnumerable<SearchTrial> Order(
        IEnumerable<SearchTrial> trials,
        IReadOnlyList<string> metrics
    )
    {
        var scored = trials
            .Where(trial =>
                trial.Error is null && metrics.All(metric => trial.Metrics.ContainsKey(metric))
            )
            .ToList();
        // Sum the ranks across metrics, since their units are not comparable.
        var places = scored.ToDictionary(trial => trial.Number, _ => 0);
        foreach (var metric in metrics)
        {
            var order = scored.OrderBy(trial => Loss(trial, metric)).ToList();
            for (var i = 0; i < order.Count; i++)
                places[order[i].Number] += i;
        }
        return scored
            .OrderByDescending(trial => trial.Folds > 0 && !trial.IsPruned)
            .ThenBy(trial => places[trial.Number])
            .ThenBy(trial => trial.Number);
    }

    /// <summary>Checks Pareto optimality: no other trial is at least as good in every metric and better in one.</summary>
    public static bool IsParetoOptimal(
        SearchTrial trial,
        IReadOnlyList<SearchTrial> trials,
        IReadOnlyList<string> metrics
    ) =>
        !trials.Any(other =>
            other.Number != trial.Number
            && other.IsDone
            && other.Error is null
            && metrics.All(metric => Loss(other, metric) <= Loss(trial, metric))
            && metrics.Any(metric => Loss(other, metric) < Loss(trial, metric))
        );

    /// <summary>Converts a metric so that lower is better.</summary>
    private static double Loss(SearchTrial trial, string metric)
    {
        var value = trial.Metrics.GetValueOrDefault(metric, double.NaN);
        return double.IsNaN(value) ? double.PositiveInfinity
            : MetricNames.HigherIsBetter(metric) ? -value
            : value;
    }
}
