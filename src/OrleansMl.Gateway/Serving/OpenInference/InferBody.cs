using System.Text.Json;
using OrleansMl.Gateway.Serving.Json;

namespace OrleansMl.Gateway.Serving.OpenInference;

/// <summary>An Open Inference Protocol inference request.</summary>
// For OpenAPI only; InferenceRequestReader parses the request without instantiating this type.
internal sealed record InferBody
{
    /// <summary>A request ID, echoed in the response.</summary>
    public string? Id { get; init; }

    /// <summary>
    /// Supported parameters: binary_data_output, priority, timeout (in microseconds), sequence_id, sequence_start, sequence_end and explain.
    /// Others are ignored.
    /// </summary>
    public IReadOnlyDictionary<string, JsonElement>? Parameters { get; init; }

    /// <summary>The model's inputs, in any order.</summary>
    public required IReadOnlyList<InferInput> Inputs { get; init; }

    /// <summary>The outputs to return. Defaults to all.</summary>
    public IReadOnlyList<InferWantedOutput>? Outputs { get; init; }
}
