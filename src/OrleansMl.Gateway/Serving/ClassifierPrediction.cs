namespace OrleansMl.Gateway.Serving;

/// <summary>A classifier's prediction for one example.</summary>
/// <param name="Label">The predicted label.</param>
/// <param name="Class">The label's index.</param>
/// <param name="Scores">One score per class.</param>
/// <param name="AreProbabilities">Whether the scores are from 0 to 1 and sum up to 1.</param>
internal readonly record struct ClassifierPrediction(
    string Label,
    int Class,
    double[] Scores,
    bool AreProbabilities
);
