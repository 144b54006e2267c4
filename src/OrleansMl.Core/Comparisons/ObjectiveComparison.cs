using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Objectives;

namespace OrleansMl.Core.Comparisons;

/// <summary>Compares two versions by the loss that they were trained on.</summary>
public static class ObjectiveComparison
{
    /// <summary>Scores a version, and tests its gain over another on the same rows.</summary>
    /// <param name="own">The version's objective and the statistics of each row.</param>
    /// <param name="other">The same of the other version, or null.</param>
    public static SliceScore Of(
        (Objective Objective, float[] Statistics) own,
        (Objective Objective, float[] Statistics)? other
    )
    {
        var losses = LossesOf(own.Objective, own.Statistics);
        var score = new SliceScore
        {
            Slice = OutputComparisonAccumulator.All,
            Rows = losses.Length,
            Metrics = MetricsOf(own.Objective, own.Statistics),
        };
        if (other is not var (objective, statistics))
            return score;

        // The rows of a batch share a batch-level loss, so only batches are independent.
        var differences = new PairedLossDifferences();
        foreach (var (row, loss) in LossesOf(objective, statistics).Index())
            differences.Add(
                loss - losses[row],
                own.Objective.IsBatchLevel || objective.IsBatchLevel
                    ? new RowKey($"{row / ObjectiveScorer.BatchLevelRows}", null)
                    : null
            );

        var (noise, pValue) = differences.Test();
        return score with
        {
            Against = MetricsOf(objective, statistics),
            Gain = differences.Mean,
            Loss = MetricNames.Loss,
            Noise = noise,
            PValue = pValue,
        };
    }

    private static IReadOnlyDictionary<string, double> MetricsOf(
        Objective objective,
        float[] statistics
    )
    {
        var metrics = new ObjectiveMetrics(objective);
        metrics.Add(statistics);
        return metrics.Compute();
    }

    /// <summary>Returns each row's summed loss over the mean weight, so that the values' mean is the loss.</summary>
    private static double[] LossesOf(Objective objective, float[] statistics)
    {
        var rows = statistics.Chunk(objective.Width).ToList();
        var weight = Math.Max(double.Epsilon, rows.Average(row => (double)row[1]));

        return [.. rows.Select(row => row[0] / weight)];
    }
}
