namespace OrleansMl.Gateway.Serving.Embeddings;

/// <summary>Embeddings in OpenAI's format.</summary>
internal sealed record EmbeddingList
{
    /// <summary>Always <c>list</c>.</summary>
    public string Object { get; } = "list";

    /// <summary>One embedding per input, in the order of the inputs.</summary>
    public required IReadOnlyList<EmbeddingItem> Data { get; init; }

    /// <summary>The version that computed the embeddings, as name@version.</summary>
    public required string Model { get; init; }

    /// <summary><c>prompt_tokens</c> and <c>total_tokens</c>: the number of tokens after truncation, or 0 for images.</summary>
    public required IReadOnlyDictionary<string, long> Usage { get; init; }
}
