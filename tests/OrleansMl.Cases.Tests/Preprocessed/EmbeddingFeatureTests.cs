using System.Text.Json;

namespace OrleansMl.Cases.Tests.Preprocessed;

/// <summary>Feature views that an encoder fills.</summary>
public sealed class EmbeddingFeatureTests(CasesSilo silo) : ColorCases(silo)
{
    [Theory]
    [InlineData("image", "image")]
    [InlineData("text", "review")]
    public async Task An_encoder_view_embeds_the_joined_column_in_training_and_in_requests(
        string input,
        string column
    )
    {
        var name = $"encoded-{input}";
        await ImportModelAsync(name, input, isEncoder: true);
        await ImportRowsAsync(name, column);
        await SaveAsync(name, $"model: {name}");
        await TrainAsync(name, $"{{ view: {name}, keys: [{column}] }}");
        var instances = Enumerable
            .Range(0, 3)
            .Select(color => new Dictionary<string, object>
            {
                [column] =
                    input == "text"
                        ? ColorModels.Colors[color]
                        : ColorModels.Photo(new Random(3), color),
            });

        Assert.Equal(
            ColorModels.Colors,
            Labels(await PostAsync($"api/v1/models/{name}-head/predict", new { instances }))
        );
    }

    [Fact]
    public async Task Stored_embeddings_are_found_by_key_in_reads_training_requests_and_files()
    {
        await ImportModelAsync("stocked", "text", isEncoder: true);
        await ImportRowsAsync("stocked", "text");
        var job = await WriteAsync(
            "stocked-job.yaml",
            "{ model: stocked, dataset: stocked, keep: [item], output: stocked-vectors }"
        );
        (await Silo.Oml("job", "create", job, "--follow")).Done();
        await SaveAsync(
            "stocked",
            "{ dataset: stocked-vectors, keys: [item], features: [embedding] }"
        );
        await ImportAsync(
            "stocked-orders",
            [
                "item,label",
                "gone,red",
                .. Enumerable.Range(0, 300).Select(i => $"i{i},{ColorModels.Colors[i / 100]}"),
            ]
        );
        await TrainAsync("stocked-orders", "stocked");
        object[] instances =
        [
            new { item = "i0" },
            new { item = "i150" },
            new { item = "new", embedding = new[] { 0, 0, 1 } },
            new { item = "new" },
        ];

        var response = await PostAsync(
            "api/v1/models/stocked-orders-head/predict",
            new { instances }
        );
        var file = await Silo.Oml(
            "predict",
            "stocked-orders-head",
            "--file",
            await WriteAsync("stocked-keys.csv", "n,item\n1,i299\n2,new\n")
        );

        Assert.Equal(
            "[0.0,1.0,0.0]",
            string.Concat(
                (await ReadAsync("stocked", "item=i150")).Where(c => !char.IsWhiteSpace(c))
            )
        );
        Assert.Equal(ColorModels.Colors, Labels(response).Take(3));
        Assert.Equal(1, response.GetProperty("features").GetProperty("missingRows").GetInt32());
        Assert.Matches("i299.+blue", file.Done().Out);
        Assert.Contains("'embedding' in 1", file.Out + file.Error);
    }

    private static IEnumerable<string?> Labels(JsonElement response) =>
        response
            .GetProperty("predictions")
            .EnumerateArray()
            .Select(row => row.GetProperty("label").GetString());

    private async Task TrainAsync(string dataset, string view)
    {
        var config =
            $$"""{ model: {{dataset}}-head, dataset: {{dataset}}, features: [{{view}}], trainer: { optimizer: { type: newton } }, input_features: [{ name: embedding, type: vector }], output_features: [{ name: label, type: category }] }""";
        (
            await Silo.Oml("train", await WriteAsync($"{dataset}-head.yaml", config), "--follow")
        ).Done();
    }
}
