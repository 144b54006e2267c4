namespace OrleansMl.Services.Comparisons;

/// <summary>Selects rows by their place in a confusion matrix.</summary>
/// <param name="Split">The matrix's split.</param>
/// <param name="Cell">The true and the predicted class; null for all misclassified rows.</param>
/// <param name="From">The position of the first row to search.</param>
/// <param name="Limit">The maximum number of rows.</param>
public sealed record ConfusionQuery(
    string Split,
    (string Actual, string Predicted)? Cell,
    long From,
    int Limit
);
