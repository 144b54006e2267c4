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
    /// <summary>An object with the row's values by column, as they were written; null for examples that are not rows of a table.</summary>
    public JsonElement? Values { get; init; }
}
