using System.Text.Json;
using System.Text.Json.Serialization;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Gateway.Serving.Embeddings;

/// <summary>A request for embeddings in OpenAI's format.</summary>
internal sealed record EmbeddingRequest
{
    private const int MaxInputs = 2_048;

    /// <summary>The encoder, as name, name@version or name@alias.</summary>
    public required string Model { get; init; }

    /// <summary>A string or an array of up to 2,048 strings. An image encoder takes files as base64 or data URLs.</summary>
    public required JsonElement Input { get; init; }

    /// <summary>float (the default), or base64 for little-endian 32-bit floats.</summary>
    [JsonPropertyName("encoding_format")]
    public string? EncodingFormat { get; init; }

    /// <summary>Shortens each embedding to this many elements, and then scales it to unit length.</summary>
    public int? Dimensions { get; init; }

    /// <summary>Accepted for compatibility, and not used.</summary>
    public string? User { get; init; }

    /// <exception cref="RequestException">The format is unknown.</exception>
    public bool WantsBase64() =>
        EncodingFormat switch
        {
            null or "float" => false,
            "base64" => true,
            _ => throw RequestException.Invalid(
                $"encoding_format: expected float or base64, got '{EncodingFormat}'."
            ),
        };

    /// <exception cref="RequestException">The input is empty, has too many elements, or is not text.</exception>
    public IReadOnlyList<string> ReadInputs(int maxInstances)
    {
        if (Input.ValueKind is not JsonValueKind.Array)
            return [Read(Input, "input")];

        var count = Input.GetArrayLength();
        var limit = Math.Min(MaxInputs, maxInstances);
        return count > 0 && count <= limit
            ? [.. Input.EnumerateArray().Select((value, i) => Read(value, $"input[{i}]"))]
            : throw RequestException.Invalid($"input: expected 1 to {limit} strings, got {count}.");
    }

    private static string Read(JsonElement value, string path) =>
        value.ValueKind switch
        {
            JsonValueKind.String when value.GetString() is { Length: > 0 } text => text,
            JsonValueKind.String => throw RequestException.Invalid(
                $"{path}: expected text, got an empty string."
            ),
            JsonValueKind.Number or JsonValueKind.Array => throw RequestException.Invalid(
                $"{path}: expected a string. Token IDs are not accepted, because the model has its own tokenizer. In LangChain, set check_embedding_ctx_length=False."
            ),
            var kind => throw RequestException.Invalid($"{path}: expected a string, got {kind}."),
        };
}
