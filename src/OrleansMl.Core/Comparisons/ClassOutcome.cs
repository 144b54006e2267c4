using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Core.Comparisons;

/// <summary>A row's probabilities with its predicted and true class, by index in the ordinal order of the labels.</summary>
/// <param name="Probabilities">One per class.</param>
/// <param name="Predicted">The class that was served.</param>
/// <param name="Target">The true class.</param>
/// <param name="Positive">The positive class of two.</param>
internal sealed record ClassOutcome(float[] Probabilities, int Predicted, int Target, int Positive)
{
    /// <summary>The label of <see cref="Positive"/>; null if there are more than two classes.</summary>
    public string? PositiveLabel { get; init; }

    /// <summary>Indexes a prediction. Returns null unless it has the probability of every class, the true one included.</summary>
    /// <param name="groundTruth">The true label.</param>
    /// <param name="positive">The positive label; if it is null or unknown, the last label is, such as true or 1.</param>
    public static ClassOutcome? Of(PredictedValue prediction, string groundTruth, string? positive)
    {
        if (
            prediction.Probabilities
            is not { Count: > 1 and < PredictedValue.MaxClasses } probabilities
        )
            return null;

        var labels = probabilities.Keys.Order(StringComparer.Ordinal).ToList();
        var predicted = labels.IndexOf(prediction.Label!);
        var target = labels.IndexOf(groundTruth);
        var positiveIndex = labels[0] == positive ? 0 : 1;
        return predicted < 0 || target < 0
            ? null
            : new ClassOutcome(
                [.. labels.Select(label => (float)probabilities[label])],
                predicted,
                target,
                positiveIndex
            )
            {
                PositiveLabel = labels.Count == 2 ? labels[positiveIndex] : null,
            };
    }
}
