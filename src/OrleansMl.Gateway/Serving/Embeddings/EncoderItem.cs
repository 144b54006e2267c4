using System.Text.Json.Serialization;

namespace OrleansMl.Gateway.Serving.Embeddings;

/// <summary>A model in OpenAI's format.</summary>
internal sealed record EncoderItem
{
    /// <summary>The model's name.</summary>
    public required string Id { get; init; }

    /// <summary>Always <c>model</c>.</summary>
    public string Object { get; } = "model";

    /// <summary>When the model was created, in seconds since 1970.</summary>
    public required long Created { get; init; }

    /// <summary>Always <c>orleansml</c>.</summary>
    [JsonPropertyName("owned_by")]
    public string OwnedBy { get; } = "orleansml";
}
