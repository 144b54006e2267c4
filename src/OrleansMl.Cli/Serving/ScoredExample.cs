using System.Text.Json;

namespace OrleansMl.Cli.Serving;

/// <summary>A labeled example with the model's prediction.</summary>
/// <param name="Truth">The ground truth as it appears in the data.</param>
/// <param name="Label">Classifiers: the predicted class.</param>
/// <param name="Scores">One probability per class, or only that of true for a binary output. For a vector target, its predicted values. Otherwise empty.</param>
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
