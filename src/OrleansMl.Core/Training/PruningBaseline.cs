using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Core.Training;

/// <summary>The fold scores of the model to beat. Both models are scored on the same folds, so they are compared fold by fold.</summary>
/// <param name="Metric">The metric.</param>
/// <param name="Scores">The rival's score on each fold.</param>
public sealed record PruningBaseline(string Metric, IReadOnlyList<double> Scores)
{
    private const double StandardErrors = 2;

    /// <summary>Returns whether the rival leads by more than two standard errors, over at least two folds.</summary>
    /// <param name="scores">The other model's scores on the first folds.</param>
    public bool ClearlyBeats(IEnumerable<double> scores)
    {
        var leads = LeadsOver(scores);
        if (leads.Count < 2)
            return false;

        var mean = leads.Average();
        var variance = leads.Sum(lead => (lead - mean) * (lead - mean)) / (leads.Count - 1);
        return mean > StandardErrors * Math.Sqrt(variance / leads.Count);
    }

    /// <summary>Returns whether the rival leads by more than a margin, on average over the folds that both have.</summary>
    public bool Beats(IEnumerable<double> scores, double margin) =>
        LeadsOver(scores) is { Count: > 0 } leads && leads.Average() > margin;

    private List<double> LeadsOver(IEnumerable<double> scores)
    {
        var sign = MetricNames.HigherIsBetter(Metric) ? 1 : -1;
        return [.. Scores.Zip(scores, (own, other) => sign * (own - other))];
    }
}
