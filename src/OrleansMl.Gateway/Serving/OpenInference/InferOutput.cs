using System.Text.Json;

namespace OrleansMl.Gateway.Serving.OpenInference;

/// <summary>An output tensor.</summary>
internal sealed record InferOutput
{
    /// <summary>The output name in the model.</summary>
    public required string Name { get; init; }

    /// <summary>The element type.</summary>
    public required string Datatype { get; init; }

    /// <summary>The tensor dimensions.</summary>
    public required IReadOnlyList<long> Shape { get; init; }

    /// <summary>Contains binary_data_size if the values follow the JSON as binary data.</summary>
    public IReadOnlyDictionary<string, JsonElement>? Parameters { get; init; }

    /// <summary>The values in row-major order. NaN and infinities are null.</summary>
    public IReadOnlyList<JsonElement>? Data { get; init; }
}
