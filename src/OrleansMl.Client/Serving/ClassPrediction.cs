namespace OrleansMl.Client.Serving;

/// <summary>A classifier's prediction for one example.</summary>
/// <param name="Label">The likeliest class.</param>
/// <param name="Probability">The probability of the predicted class, from 0 to 1, or NaN if the model outputs only labels.</param>
/// <param name="Probabilities">
/// The probabilities of all classes, in the order of <see cref="ClassificationResponse.Labels"/>. The list is empty if the model outputs
/// only labels.
/// </param>
public sealed record ClassPrediction(
    string Label,
    float Probability,
    ReadOnlyMemory<float> Probabilities
);
