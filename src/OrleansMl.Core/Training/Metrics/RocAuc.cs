namespace OrleansMl.Core.Training.Metrics;

/// <summary>Area under the receiver operating characteristic: the chance that a positive row scores above a negative one, ties counting half.</summary>
public static class RocAuc
{
    /// <summary>Computes the exact area. Returns null when all rows are of one class or a score is NaN.</summary>
    /// <param name="scores">A score a row.</param>
    /// <param name="positives">Whether the row is positive.</param>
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
