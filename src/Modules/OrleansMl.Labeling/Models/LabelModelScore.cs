namespace OrleansMl.Labeling.Models;

/// <summary>How well a label model predicts known labels that it was not fitted to.</summary>
/// <param name="Kind">The label model.</param>
/// <param name="Accuracy">The fraction of correct labels.</param>
/// <param name="LogLoss">The mean negative log-probability of the correct label.</param>
/// <param name="Rows">The number of labeled rows that were scored.</param>
public sealed record LabelModelScore(
    LabelModelKind Kind,
    double Accuracy,
    double LogLoss,
    int Rows
);
