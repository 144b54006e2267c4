namespace OrleansMl.Services.Comparisons;

/// <summary>A dataset's row with its true and its predicted class.</summary>
/// <param name="Position">The row's position in the dataset version, from 0.</param>
/// <param name="Actual">The true class.</param>
/// <param name="Predicted">The predicted class.</param>
/// <param name="Probability">The predicted class's probability; null if the model returns none.</param>
public sealed record PredictedRow(
    long Position,
    string Actual,
    string Predicted,
    double? Probability
);
