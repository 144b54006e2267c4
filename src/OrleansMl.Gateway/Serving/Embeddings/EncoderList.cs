namespace OrleansMl.Gateway.Serving.Embeddings;

/// <summary>A list of models in OpenAI's format.</summary>
internal sealed record EncoderList
{
    /// <summary>Always <c>list</c>.</summary>
    public string Object { get; } = "list";

    /// <summary>The models whose served version is an encoder, ordered by name.</summary>
    public required IReadOnlyList<EncoderItem> Data { get; init; }
}
