using OrleansMl.Core.Search.Probes;

namespace OrleansMl.Labeling.Active;

/// <summary>Predicts each labeled row by cross-validation, so that a wrong label cannot vouch for itself.</summary>
public static class HeldOutPredictions
{
    private const int Folds = 5;

    /// <summary>Returns each labeled row's class probabilities, from a classifier that did not see the row.</summary>
    /// <param name="features">All rows.</param>
    /// <param name="labeled">At least two rows, in random order.</param>
    /// <param name="classes">The number of classes.</param>
    public static float[][] Of(
        RowFeatures features,
        IReadOnlyList<LabeledRow> labeled,
        int classes,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(labeled);

        var probabilities = new float[labeled.Count][];
        foreach (var fold in Enumerable.Range(0, Math.Min(Folds, labeled.Count)))
        {
            cancellationToken.ThrowIfCancellationRequested();
            LabeledRow[] others = [.. labeled.Where((_, i) => i % Folds != fold)];
            var learner = new ActiveLearner(features, others, classes, (ulong)fold);
            for (var i = fold; i < labeled.Count; i += Folds)
                probabilities[i] = learner.Predict(labeled[i].Row);
        }
        return probabilities;
    }
}
