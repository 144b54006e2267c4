using OrleansMl.TestSupport.Training;

namespace OrleansMl.Cases.Tests.Training;

/// <summary>These tests have a silo of their own, because <c>oml auto</c> uses whichever encoders are registered.</summary>
public sealed class PretrainedEncoderTests(CasesSilo silo) : IClassFixture<CasesSilo>
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Auto_asks_for_an_encoder_and_then_serves_a_folder_of_photos()
    {
        var folder = silo.Scratch("photos");
        for (var i = 0; i < 45; i++)
        {
            var label = Directory.CreateDirectory(
                Path.Combine(folder, RandomEncoders.Colors[i % 3])
            );
            await File.WriteAllBytesAsync(
                Path.Combine(label.FullName, $"{i}.png"),
                RandomEncoders.Photo(i % 3, i),
                Token
            );
        }
        Assert.Contains("oml model import", (await silo.Oml("auto", folder)).Error);
        (
            await silo.Oml(
                "model",
                "import",
                "vision",
                RandomEncoders.WriteImageEncoder(silo.Scratch("vision.onnx"))
            )
        ).Done();

        var found = (await silo.Oml("auto", folder, "--budget", "5s")).Done();

        Assert.Contains("encoders: [vision@1]", found.Out);
        Assert.Contains("0 computed, 45 reused", found.Out);
        await File.WriteAllBytesAsync(silo.Scratch("new.png"), RandomEncoders.Photo(1, 100), Token);
        var predicted = await silo.Oml(
            "predict",
            "photos-label",
            "--row",
            $"image=@{silo.Scratch("new.png")}",
            "--json"
        );
        Assert.Matches("\"label\": ?\"green\"", predicted.Done().Out);
    }

    [Fact]
    public async Task A_warm_start_keeps_its_encoder_version_while_new_runs_and_searches_take_the_newest()
    {
        // Some notes repeat, which must not turn the column into a category.
        var table = silo.Scratch("notes.csv");
        await File.WriteAllLinesAsync(
            table,
            Enumerable
                .Range(0, 900)
                .Select(i =>
                    $"{RandomEncoders.Sentence(i % 3, i < 200 ? 0 : i)},{RandomEncoders.Colors[i % 3]}"
                )
                .Prepend("note,color"),
            Token
        );
        (await silo.Oml("dataset", "import", "notes", table)).Done();
        const string Named = "input_features: { encoders: [language] }";
        await ImportAsync(opset: 13);
        Assert.Equal("language@1", await TrainAsync(Named));

        await ImportAsync(opset: 18);

        Assert.Equal("language@1", await TrainAsync("input_features: all, start_from: notes@1"));
        Assert.Equal("language@2", await TrainAsync(Named));
        Assert.Matches(
            "pretrained, model: language@2 ",
            await SearchAsync("language, language@latest")
        );

        // The template gives the column two inputs, and callers still send it once.
        var template = (await silo.Oml("train", "--template", "notes", "--target", "color"))
            .Done()
            .Out;
        Assert.Matches("(?s)pretrained, model: \"?language@2.*name: note_ngrams", template);
        await File.WriteAllTextAsync(silo.Scratch("template.yaml"), template, Token);
        (await silo.Oml("train", silo.Scratch("template.yaml"), "--follow")).Done();
        var predicted = await silo.Oml(
            "predict",
            "notes-color",
            "--row",
            $"note={RandomEncoders.Sentence(1, 1_000)}",
            "--json"
        );
        Assert.Matches("\"label\": ?\"green\"", predicted.Done().Out);

        async Task ImportAsync(int opset) =>
            (
                await silo.Oml(
                    "model",
                    "import",
                    "language",
                    RandomEncoders.WriteTextEncoder(silo.Scratch("language.onnx"), opset)
                )
            ).Done();
    }

    /// <summary>Trains on the notes, and returns the encoder that the run pinned.</summary>
    private async Task<string?> TrainAsync(string keys)
    {
        var config = silo.Scratch("notes.yaml");
        await File.WriteAllTextAsync(
            config,
            $"{{ model: notes, dataset: notes, output_features: [{{ name: color, type: category }}], {keys} }}",
            Token
        );
        var run = (await silo.Oml("train", config, "--follow", "--json")).Done().Json;
        return run.GetProperty("spec")
            .GetProperty("encoders")[0]
            .GetProperty("version")
            .GetString();
    }

    /// <summary>Searches among encoders, and returns the best configuration.</summary>
    private async Task<string?> SearchAsync(string choices)
    {
        var document = silo.Scratch("search.yaml");
        var input =
            $"{{ name: note, type: text, encoder: {{ type: pretrained, model: {{ choices: [{choices}] }} }} }}";
        await File.WriteAllTextAsync(
            document,
            $"{{ trials: 2, training: {{ model: notes, dataset: notes, cross_validation: 2, input_features: [{input}], output_features: [{{ name: color, type: category }}] }} }}",
            Token
        );
        var search = (await silo.Oml("search", "create", document, "--json")).Done().Json;
        return search.GetProperty("result").GetProperty("configuration").GetString();
    }
}
