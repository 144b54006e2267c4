namespace OrleansMl.Core.Training.Metrics;

/// <summary>Area under the ROC curve: the probability that a positive row scores above a negative one, with ties counting half.</summary>
public static class RocAuc
{
    /// <summary>Computes the exact area. Returns null when all rows are of one class or a score is NaN.</summary>
    public static double? Compute(Span<float> scores, Span<bool> positives)
    {
        if (scores.Length != positives.Length)
            throw new ArgumentException(
                $"expected one label per score, got {positives.Length} labels and {scores.Length} scores.",
                nameof(positives)
            );
        return RankedScores.Of(scores.ToArray(), positives.ToArray())?.RocAuc();
    }
}
