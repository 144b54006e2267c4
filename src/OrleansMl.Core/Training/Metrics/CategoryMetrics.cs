namespace OrleansMl.Core.Training.Metrics;

/// <summary>Scores a classifier, a batch at a time. Not thread-safe.</summary>
public sealed class CategoryMetrics : ClassMetrics
{
    private readonly bool _isOrdered;

    /// <summary>Creates an accumulator for classes 0 to <paramref name="classes"/> − 1.</summary>
    /// <param name="classes">2 or more.</param>
    /// <param name="isOrdered">Whether it matters how many classes a prediction is off.</param>
    public CategoryMetrics(int classes, bool isOrdered = false)
        : base(classes, ClassPredictions.MaxScores) => _isOrdered = isOrdered;

    internal CategoryMetrics(int classes, long maxScores)
        : base(classes, maxScores) { }

    /// <summary>Adds rows, predicting the most probable class (the first on ties).</summary>
    /// <param name="probabilities">Rows × classes, row-major, each row summing to 1.</param>
    /// <param name="targets">One class index per row.</param>
    public void Add(ReadOnlySpan<float> probabilities, ReadOnlySpan<int> targets) =>
        Add(probabilities, [], targets);

    /// <summary>Adds rows with the model's own predicted classes. These come from logits, which can differ where probabilities round to the same value.</summary>
    /// <param name="probabilities">Rows × classes, row-major, each row summing to 1.</param>
    /// <param name="predictions">One class index per row; empty to derive them from the probabilities.</param>
    /// <param name="targets">One class index per row.</param>
    public void Add(
        ReadOnlySpan<float> probabilities,
        ReadOnlySpan<int> predictions,
        ReadOnlySpan<int> targets
    )
    {
        if (!predictions.IsEmpty && predictions.Length != targets.Length)
            throw new ArgumentException(
                $"expected {targets.Length} predictions, got {predictions.Length}.",
                nameof(predictions)
            );
        var classes = Confusion.Classes;
        if (probabilities.Length != (long)targets.Length * classes)
            throw new ArgumentException(
                $"expected {targets.Length} rows of {classes} probabilities, got {probabilities.Length} numbers.",
                nameof(probabilities)
            );
        for (var row = 0; row < targets.Length; row++)
        {
            ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(
                (uint)targets[row],
                (uint)classes,
                nameof(targets)
            );
            var scores = probabilities.Slice(row * classes, classes);
            Add(
                classes == 2 ? scores.Slice(Positive, 1) : scores,
                targets[row],
                predictions.IsEmpty ? IndexOfMax(scores) : predictions[row],
                scores[targets[row]]
            );
        }
    }

    /// <summary>Returns the index of the highest score (the first on ties).</summary>
    public static int IndexOfMax(ReadOnlySpan<float> scores)
    {
        var best = 0;
        for (var c = 1; c < scores.Length; c++)
        {
            if (scores[c] > scores[best])
                best = c;
        }
        return best;
    }

    private protected override void AddOwn(
        Dictionary<string, double> metrics,
        ConfusionMatrix confusion
    )
    {
        metrics[MetricNames.MacroPrecision] = confusion.MacroPrecision();
        metrics[MetricNames.MacroRecall] = confusion.MacroRecall();
        if (_isOrdered)
            metrics[MetricNames.ClassesOff] = confusion.ClassesOff();
    }
}
