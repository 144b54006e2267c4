using System.Text.Json;

namespace OrleansMl.Cli.Serving;

/// <summary>A labelled example with the model's answer.</summary>
/// <param name="Truth">What is true, as the data has it.</param>
/// <param name="Label">Classifiers: the predicted class.</param>
/// <param name="Scores">A probability a class; of true alone for a yes/no answer; none where the model gives none.</param>
/// <param name="Value">Regressors: the predicted number.</param>
internal readonly record struct ScoredExample(
    JsonElement Truth,
    string? Label,
    float[] Scores,
    double? Value
)
{
    /// <summary>The row's value in the group column; null when there is no such column, or no value.</summary>
    public string? Group { get; init; }

    /// <summary>The row's value in the time column, as a number that keeps the order; null when there is no such column, or no value.</summary>
    public double? Time { get; init; }
}
