using System.Collections.Concurrent;
using Microsoft.Extensions.AI;
using OrleansMl.Client.Serving.Typed;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using static System.FormattableString;

namespace OrleansMl.Client.Serving;

/// <summary>Embeds texts with a served encoder.</summary>
internal sealed class EmbeddingGenerator(IInferenceClient client, string defaultModel)
    : IEmbeddingGenerator<string, Embedding<float>>
{
    // Keeps a request within the client's timeout, even for long texts.
    private const int TextsPerRequest = 64;

    private const string Output = "embedding";
    private const string TokenCount = "token_count";

    private readonly EmbeddingGeneratorMetadata _metadata = new(
        "orleansml",
        defaultModelId: defaultModel
    );
    private readonly ConcurrentDictionary<string, string> _inputNames = new(StringComparer.Ordinal);

    public async Task<GeneratedEmbeddings<Embedding<float>>> GenerateAsync(
        IEnumerable<string> values,
        EmbeddingGenerationOptions? options = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(values);
        var model = options?.ModelId ?? defaultModel;
        var embeddings = new GeneratedEmbeddings<Embedding<float>>();
        var tokens = 0L;

        foreach (var texts in values.Chunk(TextsPerRequest))
        {
            var response = await EmbedAsync(model, texts, cancellationToken);

            // Embeddings of different versions are not comparable, so the remaining texts go to the same version.
            model = Invariant($"{response.Model}@{response.Version}");
            var output = response.Output(Output);
            foreach (var vector in output.AsFloat32().Chunk((int)output.Shape[1]))
                embeddings.Add(
                    new(Shorten(vector, options?.Dimensions ?? vector.Length)) { ModelId = model }
                );

            tokens += response
                .Outputs.FirstOrDefault(tensor => tensor.Name == TokenCount)
                ?.AsInt64()
                .Sum()
                ?? 0;
            response.Release();
        }

        embeddings.Usage = new UsageDetails { InputTokenCount = tokens, TotalTokenCount = tokens };
        return embeddings;
    }

    public object? GetService(Type serviceType, object? serviceKey = null)
    {
        ArgumentNullException.ThrowIfNull(serviceType);
        return serviceKey is null
            ? Array.Find<object>([this, _metadata, client], serviceType.IsInstanceOfType)
            : null;
    }

    public void Dispose() { }

    private static float[] Shorten(float[] vector, int dimensions)
    {
        if (dimensions == vector.Length)
            return vector;
        if (dimensions > vector.Length)
            throw new InvalidInputException(
                Invariant($"Dimensions: expected 1 to {vector.Length}, got {dimensions}.")
            );

        var prefix = vector[..dimensions];
        var norm = MathF.Sqrt(prefix.Sum(value => value * value));
        return norm > 0 ? Array.ConvertAll(prefix, value => value / norm) : prefix;
    }

    private async Task<InferenceResponse> EmbedAsync(
        string model,
        string[] texts,
        CancellationToken cancellationToken
    )
    {
        var parts = model.Split('@', 2);
        var options = new InferenceCallOptions { Reference = parts.ElementAtOrDefault(1) };
        var isCached = _inputNames.TryGetValue(model, out var input);
        if (input is null)
        {
            input = InputOf(await client.DescribeAsync(parts[0], options, cancellationToken));
            _inputNames[model] = input;
        }

        try
        {
            var request = new InferenceRequest
            {
                Inputs = [TensorData.Text(input, texts, texts.Length, 1)],
            };
            return await client.InferAsync(parts[0], request, options, cancellationToken);
        }
        catch (OrleansMlException error)
            when (isCached && error.Code == OrleansMlErrorCodes.InvalidInput)
        {
            // The alias may have moved to a version whose input has another name.
            _inputNames.TryRemove(model, out _);
            return await EmbedAsync(model, texts, cancellationToken);
        }
    }

    private static string InputOf(ModelDescription model) =>
        model.Inputs is [{ Datatype: "BYTES" } input]
        && model.Outputs.Any(output => output is { Name: Output, Datatype: "FP32", Shape.Count: 2 })
            ? input.Name
            : throw new InvalidInputException(
                Invariant(
                    $"Model {model.Model}@{model.Version} is not an encoder. An encoder is imported with its preprocessing, and has one input and the output '{Output}'."
                )
            );
}
