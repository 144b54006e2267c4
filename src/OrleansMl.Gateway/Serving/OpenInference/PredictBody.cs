using System.Text.Json;
using OrleansMl.Gateway.Serving.Json;

namespace OrleansMl.Gateway.Serving.OpenInference;

/// <summary>A prediction request.</summary>
// For OpenAPI only; InstanceReader parses the request.
internal sealed record PredictBody
{
    /// <summary>One entry per example: an object with a property for each input or, for a single-input model, the value itself.</summary>
    public required IReadOnlyList<JsonElement> Instances { get; init; }

    /// <summary>Supported parameter: explain, which requests an explanation (docs/guides/serving/explanations.md).</summary>
    public IReadOnlyDictionary<string, JsonElement>? Parameters { get; init; }
}
