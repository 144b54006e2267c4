using OrleansMl.Core.Search.Probes;

namespace OrleansMl.Labeling.Active;

/// <summary>
/// The classifier that guides active learning: the mean of a random forest and a logistic regression. Rows that both find hard
/// also help other model types, which rows chosen by one family do less. Not thread-safe.
/// </summary>
public sealed class ActiveLearner
{
    private const float ForestWeight = 0.7f;
    private const float ForestWeightWithText = 0.3f;

    private readonly RandomForest? _forest;
    private readonly SoftmaxRegression _regression;
    private readonly float _forestWeight;
    private readonly int _classes;

    /// <summary>Fits the classifier. The same arguments give the same classifier.</summary>
    /// <param name="features">All rows.</param>
    /// <param name="labeled">The rows to learn from; at least one.</param>
    /// <param name="classes">The number of classes.</param>
    /// <param name="seed">Seeds the sampling.</param>
    public ActiveLearner(
        RowFeatures features,
        IReadOnlyList<LabeledRow> labeled,
        int classes,
        ulong seed
    )
    {
        ArgumentNullException.ThrowIfNull(features);
        ArgumentNullException.ThrowIfNull(labeled);
        ArgumentOutOfRangeException.ThrowIfZero(labeled.Count, nameof(labeled));

        _classes = classes;
        _regression = new SoftmaxRegression(features, labeled, classes, seed);
        if (features.Width == 0)
            return;

        _forest = new RandomForest(features, labeled, classes, seed);
        _forestWeight = features.Vocabulary == 0 ? ForestWeight : ForestWeightWithText;
    }

    /// <summary>Returns a row's probability of each class.</summary>
    public float[] Predict(int row)
    {
        var probabilities = new float[_classes];
        _forest?.AddProbabilities(row, _forestWeight, probabilities);
        _regression.AddProbabilities(row, 1 - _forestWeight, probabilities);
        return probabilities;
    }

    /// <summary>Returns the difference between a row's two largest probabilities; 0 is the most uncertain.</summary>
    public float Margin(int row)
    {
        var first = 0f;
        var second = 0f;
        foreach (var probability in Predict(row))
        {
            second = Math.Max(second, Math.Min(first, probability));
            first = Math.Max(first, probability);
        }
        return first - second;
    }
}
