using System.Text.Json;

namespace OrleansMl.Gateway.Serving.OpenInference;

/// <summary>An input tensor.</summary>
internal sealed record InferInput
{
    /// <summary>The input name in the model.</summary>
    public required string Name { get; init; }

    /// <summary>The tensor dimensions.</summary>
    public required IReadOnlyList<long> Shape { get; init; }

    /// <summary>BOOL, UINT8 to UINT64, INT8 to INT64, FP16, FP32, FP64 or BYTES. Numbers are parsed as the model's datatype.</summary>
    public required string Datatype { get; init; }

    /// <summary>Contains binary_data_size if the values follow the JSON as binary data.</summary>
    public IReadOnlyDictionary<string, JsonElement>? Parameters { get; init; }

    /// <summary>The values in row-major order, flat or nested to match the shape. Omitted for binary data.</summary>
    public IReadOnlyList<JsonElement>? Data { get; init; }
}
