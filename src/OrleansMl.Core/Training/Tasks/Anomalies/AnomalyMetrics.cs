using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Core.Training.Tasks.Anomalies;

/// <summary>Measures how well scores rank the rows that are labeled as anomalies. The metrics are undefined unless both labels occur.</summary>
internal sealed class AnomalyMetrics : TaskMetrics
{
    internal override MetricInfo Main => CommonMetrics.RocAuc;

    private protected override string IntervalMethod => "assume independent rows";

    private protected override Dictionary<string, double> Compute(float[] scores) =>
        Rank(scores) is { } ranked
            ? new()
            {
                [MetricNames.RocAuc] = ranked.RocAuc(),
                [MetricNames.PrAuc] = ranked.AveragePrecision(),
            }
            : [];

    // Each row's influence on the area gives the variance of DeLong's test.
    private protected override double[] Losses(float[] scores)
    {
        if (Rank(scores) is not { } ranked)
            return [];

        var influences = new double[Total];
        ranked.AddInfluence(influences, new double[Total]);
        var loss = 1 - ranked.RocAuc();
        return Array.ConvertAll(influences, influence => loss - (Total * influence));
    }

    private RankedScores? Rank(float[] scores) =>
        RankedScores.Of(scores, [.. Targets.Select(label => label != 0)]);
}
