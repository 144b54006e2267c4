using Microsoft.Extensions.AI;

namespace OrleansMl.Client.Serving;

/// <summary>Connects served encoders to Microsoft.Extensions.AI.</summary>
public static class EmbeddingGeneratorExtensions
{
    /// <summary>Returns a thread-safe generator for a text encoder. Creating it sends no request, and disposing of it leaves the client open.</summary>
    /// <param name="client">The client that calls the model over HTTP, gRPC or grains.</param>
    /// <param name="model">The encoder, as name, name@version or name@alias. <see cref="EmbeddingGenerationOptions.ModelId"/> overrides it.</param>
    public static IEmbeddingGenerator<string, Embedding<float>> AsEmbeddingGenerator(
        this IInferenceClient client,
        string model
    )
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentException.ThrowIfNullOrEmpty(model);
        return new EmbeddingGenerator(client, model);
    }
}
