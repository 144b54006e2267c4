using System.Text.Json;

namespace OrleansMl.Contracts.Serving;

/// <summary>A model's prediction for one example, interpreted according to its signature.</summary>
public sealed record Prediction
{
    /// <summary>For classifiers, the predicted class: the most likely one, unless the model has a decision threshold.</summary>
    public string? Label { get; init; }

    /// <summary>For classifiers, the probability of the predicted class, 0 to 1.</summary>
    public double? Probability { get; init; }

    /// <summary>For classifiers, the probability of each class, by label.</summary>
    public IReadOnlyDictionary<string, double>? Probabilities { get; init; }

    /// <summary>For regressors with a single output value, that value.</summary>
    public double? Value { get; init; }

    /// <summary>Each output's values for this example.</summary>
    public required IReadOnlyDictionary<string, JsonElement> Outputs { get; init; }

    /// <summary>Notes on this prediction, one sentence each, such as a category not seen in training.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];
}
