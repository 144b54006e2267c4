using System.Text.Json;
using OrleansMl.Gateway.Serving.Json;

namespace OrleansMl.Gateway.Serving.OpenInference;

/// <summary>Examples to predict for.</summary>
// For the description: InstanceReader reads them.
internal sealed record PredictBody
{
    /// <summary>One an example: an object with a member for each input, or, where the model has one input, its value.</summary>
    public required IReadOnlyList<JsonElement> Instances { get; init; }

    /// <summary>explain: what explains the answers (docs/guides/serving/explanations.md).</summary>
    public IReadOnlyDictionary<string, JsonElement>? Parameters { get; init; }
}
