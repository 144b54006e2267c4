namespace OrleansMl.Client.Serving;

/// <summary>A classifier's predictions for a batch.</summary>
/// <param name="Model">The model's name.</param>
/// <param name="Version">The version that served the request.</param>
/// <param name="Labels">The class labels, in the order of their class indices.</param>
/// <param name="Predictions">One prediction per example, in input order.</param>
public sealed record ClassificationResponse(
    string Model,
    int Version,
    IReadOnlyList<string> Labels,
    IReadOnlyList<ClassPrediction> Predictions
);
