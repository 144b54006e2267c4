using System.Text.Json.Serialization;
using OrleansMl.Gateway.Serving.Json;

namespace OrleansMl.Gateway.Serving.OpenInference;

/// <summary>An Open Inference Protocol inference response.</summary>
// For OpenAPI only; InferenceResponseWriter writes the response.
internal sealed record InferResponse
{
    /// <summary>The model name.</summary>
    [JsonPropertyName("model_name")]
    public required string ModelName { get; init; }

    /// <summary>The version that served the request.</summary>
    [JsonPropertyName("model_version")]
    public required string ModelVersion { get; init; }

    /// <summary>The request ID.</summary>
    public string? Id { get; init; }

    /// <summary>The output tensors.</summary>
    public required IReadOnlyList<InferOutput> Outputs { get; init; }
}
