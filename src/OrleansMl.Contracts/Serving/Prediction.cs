using System.Text.Json;

namespace OrleansMl.Contracts.Serving;

/// <summary>A model's prediction for one example, interpreted according to the model's signature.</summary>
public sealed record Prediction
{
    /// <summary>The class that a classifier predicts, which is the most probable class unless the model has a decision threshold.</summary>
    public string? Label { get; init; }

    /// <summary>For classifiers, the probability of the predicted class, 0 to 1.</summary>
    public double? Probability { get; init; }

    /// <summary>For classifiers, the probability of each class, by label.</summary>
    public IReadOnlyDictionary<string, double>? Probabilities { get; init; }

    /// <summary>The predicted value, for a regression model that outputs a single number.</summary>
    public double? Value { get; init; }

    /// <summary>The values of each model output for this example, by output name.</summary>
    public required IReadOnlyDictionary<string, JsonElement> Outputs { get; init; }

    /// <summary>Notes on this prediction, one sentence each. For example, a note can report a category that was not seen in training.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];
}
