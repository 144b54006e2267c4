using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans;
using Orleans.Hosting;
using OrleansMl.Client;
using OrleansMl.Client.Serving;
using OrleansMl.Client.Serving.Typed;
using OrleansMl.Contracts;
using OrleansMl.Core.Preprocessing;

namespace OrleansMl.Cases.Tests.Serving;

/// <summary>The .NET clients with the models of <c>tests/python/tiny_encoders.py</c>.</summary>
public sealed class ImageAndTextTests(CasesSilo silo)
{
    private const string Colors = "served-colors";
    private const string Words = "served-words";

    // The softmax of (128, 64, 0) / 64 begins with this value.
    private const double Red = 0.66524;
    private static readonly byte[] Brown = PngEncoder.Encode(new byte[] { 128, 64, 0 }, 1, 1, 3);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Files_and_strings_get_the_same_results_over_HTTP_gRPC_and_grains()
    {
        (
            await silo.Oml("model", "import", Colors, CasesSilo.File("preprocessing/colors.onnx"))
        ).Done();
        (
            await silo.Oml("model", "import", Words, CasesSilo.File("preprocessing/words.onnx"))
        ).Done();
        using var host = new HostBuilder()
            .UseOrleansClient(client =>
                client.UseLocalhostClustering(silo.OrleansPort, "oml", "oml")
            )
            .Build();
        await host.StartAsync(Cancel);

        using var http = new OrleansMlClient($"{silo.Address}");
        using var json = InferenceClient.OverHttp(
            new() { Endpoints = [silo.Address], TensorFormat = TensorFormat.Json }
        );
        using var grpc = InferenceClient.OverGrpc(new() { Endpoints = [silo.GrpcAddress] });
        using var grains = InferenceClient.OverGrains(
            host.Services.GetRequiredService<IGrainFactory>()
        );

        foreach (var client in new[] { http.Inference, json, grpc, grains })
        {
            await ClassifyAsync(client);
            await EmbedAsync(client);
        }

        var row = await http.Model(Colors)
            .PredictAsync(new Dictionary<string, object?> { ["image"] = Brown }, Cancel);
        Assert.Equal(Red, row.Outputs["probabilities"][0].GetDouble(), 1e-5);
        await host.StopAsync(Cancel);
    }

    private static async Task ClassifyAsync(IInferenceClient client)
    {
        // Decoders ignore trailing bytes, which give the file the size of a 12-megapixel photo.
        var files = TensorData.Files("image", Brown, [.. Brown, .. new byte[12 << 20]]);
        var response = await client.InferAsync(Colors, new() { Inputs = [files] }, null, Cancel);
        var typed = await client.Model<Photo, Scores>(Colors).InferAsync(new Photo(Brown), Cancel);

        Assert.Equal(Red, response.Outputs[0].AsFloat32()[3], 1e-5);
        Assert.Equal(Red, typed.Probabilities[0], 1e-5);
    }

    private static async Task EmbedAsync(IInferenceClient client)
    {
        using var generator = client.AsEmbeddingGenerator(Words);
        int[] lengths = [.. Enumerable.Range(0, 100).Select(i => 1 + (i * 7 % 40))];

        var embeddings = await generator.GenerateAsync(
            lengths.Select(length => string.Join(' ', Enumerable.Repeat("good", length))),
            null,
            Cancel
        );
        var shortened = await generator.GenerateVectorAsync(
            "unknown",
            new() { Dimensions = 2 },
            Cancel
        );

        Assert.Equal(
            lengths.Select(length => new[] { 6f * length, 7f * length, 8f * length }),
            embeddings.Select(embedding => embedding.Vector.ToArray())
        );
        Assert.Equal(lengths.Sum(), embeddings.Usage!.InputTokenCount);
        Assert.Equal($"{Words}@1", embeddings[^1].ModelId);
        Assert.Equal([0.6f, 0.8f], shortened.ToArray());
        await Assert.ThrowsAsync<InvalidInputException>(() =>
            generator.GenerateAsync("good", new() { ModelId = Colors }, Cancel)
        );
    }

    private sealed record Photo(byte[] Image);

    private sealed record Scores(float[] Probabilities);
}
