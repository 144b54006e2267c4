namespace OrleansMl.Gateway.Serving.Embeddings;

/// <summary>The embedding of one input.</summary>
internal sealed record EmbeddingItem
{
    /// <summary>Always <c>embedding</c>.</summary>
    public string Object { get; } = "embedding";

    /// <summary>The zero-based position of the input.</summary>
    public required int Index { get; init; }

    /// <summary>A vector of unit length, as an array of numbers or a base64 string.</summary>
    public required object Embedding { get; init; }
}
