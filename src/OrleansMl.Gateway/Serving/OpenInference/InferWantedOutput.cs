using System.Text.Json;

namespace OrleansMl.Gateway.Serving.OpenInference;

/// <summary>A requested output and its format.</summary>
internal sealed record InferWantedOutput
{
    /// <summary>The output name in the model.</summary>
    public required string Name { get; init; }

    /// <summary>Supported parameters: binary_data, and classification (the number of top classes to return).</summary>
    public IReadOnlyDictionary<string, JsonElement>? Parameters { get; init; }
}
