namespace OrleansMl.Core.Training.Metrics;

/// <summary>Scores a binary output, a batch at a time. Class 0 is false and class 1 is true. Not thread-safe.</summary>
public sealed class BinaryMetrics() : ClassMetrics(2, ClassPredictions.MaxScores)
{
    /// <summary>Without a threshold of its own, a model predicts true above this probability.</summary>
    public const float DefaultThreshold = 0.5f;

    /// <param name="probabilities">The probability of true, one per row.</param>
    /// <param name="targets">The true value, one per row.</param>
    public void Add(ReadOnlySpan<float> probabilities, ReadOnlySpan<bool> targets)
    {
        if (probabilities.Length != targets.Length)
            throw new ArgumentException(
                $"expected {targets.Length} probabilities (one per target), got {probabilities.Length}.",
                nameof(probabilities)
            );
        for (var row = 0; row < targets.Length; row++)
            Add(probabilities[row], probabilities[row] > DefaultThreshold, targets[row]);
    }

    /// <summary>Adds a row whose label the model predicted itself.</summary>
    public void Add(float probability, bool predicted, bool target) =>
        Add(
            [probability],
            target ? 1 : 0,
            predicted ? 1 : 0,
            target ? probability : 1.0 - probability
        );
}
