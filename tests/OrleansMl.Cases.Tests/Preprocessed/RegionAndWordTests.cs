using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Reports;

namespace OrleansMl.Cases.Tests.Preprocessed;

/// <summary>Explanations and reports of models that take photos or texts.</summary>
public sealed class RegionAndWordTests(CasesSilo silo) : ColorCases(silo)
{
    [Theory]
    [InlineData("occlusion")]
    [InlineData("shapley-sampling")]
    public async Task Only_the_region_of_the_crop_that_holds_a_spot_gets_its_contribution(
        string method
    )
    {
        await ImportModelAsync($"spot-{method}", "image");
        var image = ColorModels.Photo(
            (y, x, channel) => (y / 4, x / 4, channel) == (1, 4, 0) ? 228 : 128
        );

        var response = await PostAsync(
            $"api/v1/models/spot-{method}/predict",
            new
            {
                instances = new[] { new { image } },
                parameters = new { explain = new { method } },
            }
        );

        // The spot adds 100 to 16 of the 400 pixels, and the crop removes one region on each side.
        var expected = new double[25];
        expected[3] = 4;
        var outputs = response.GetProperty("predictions")[0].GetProperty("outputs");
        Assert.Equal(
            expected,
            outputs
                .GetProperty("explanation_image")
                .Deserialize<double[][]>()!
                .SelectMany(row => row)
        );
        Assert.Equal(132, outputs.GetProperty("explanation_value").GetDouble());
    }

    [Theory]
    [InlineData("image", "data:image/png;base64,")]
    [InlineData("text", "text: green")]
    public async Task The_console_shows_regions_over_the_photo_and_names_the_words(
        string input,
        string expected
    )
    {
        await ImportModelAsync($"tried-{input}", input);
        var path = $"console/models/tried-{input}/versions/1/try";
        using var browser = new HttpClient { BaseAddress = Silo.Address };
        var page = await browser.GetStringAsync(path, Token);
        const string Field = "__RequestVerificationToken";
        using var form = new MultipartFormDataContent
        {
            { new StringContent(page.Split(Field)[1].Split('"')[2]), Field },
        };
        if (input == "image")
            form.Add(
                new ByteArrayContent(ColorModels.Photo(new Random(1), color: 1)),
                "in.image",
                "photo.png"
            );
        else
            form.Add(new StringContent("so green"), "in.text");

        using var response = await browser.PostAsync(path, form, Token);

        var result = await response.Content.ReadAsStringAsync(Token);
        Assert.Contains(expected, result.Split("id=\"explanation\"")[1]);
        Assert.Contains("data:", response.Headers.GetValues("Content-Security-Policy").Single());
    }

    [Fact]
    public async Task Words_are_explained_up_to_the_truncation_and_within_the_cost_limit()
    {
        await ImportModelAsync("words", "text");
        string[] instances = ["grün,blue 世界", "a red c d e f g h red red"];

        var response = await PostAsync(
            "api/v1/models/words/predict",
            new { instances, parameters = new { explain = new { } } }
        );
        var shown = await Silo.Oml(
            "predict",
            "words",
            "--row",
            "text=so green",
            "--explain",
            "occlusion"
        );
        var costly = await Silo.Oml(
            "predict",
            "words",
            "--row",
            "text=so green",
            "--explain",
            "shapley-sampling",
            "--samples",
            "5000"
        );
        var table = await WriteAsync(
            "words.csv",
            "id,text\n" + string.Concat(Enumerable.Repeat("1,a red c d e f g h\n", 210))
        );
        (
            await Silo.Oml(
                "predict",
                "words",
                "--file",
                table,
                "--explain",
                "occlusion",
                "--output",
                Silo.Scratch("words-out.csv")
            )
        ).Done();

        var outputs = response
            .GetProperty("predictions")
            .EnumerateArray()
            .Select(row => row.GetProperty("outputs"))
            .ToList();
        Assert.Equal(
            ["grün|,|blue|世|界|||", "a|red|c|d|e|f|g|h"],
            outputs.Select(row =>
                string.Join('|', row.GetProperty("explained_words_text").EnumerateArray())
            )
        );
        Assert.Equal(
            ["00100000", "01000000"],
            outputs.Select(row =>
                string.Concat(row.GetProperty("explanation_text").Deserialize<double[]>()!)
            )
        );
        Assert.Matches(@"text\[1\] green +\+1", shown.Done().Out);
        Assert.Contains("image files or texts is 2000", costly.Error);
        var lines = await File.ReadAllLinesAsync(Silo.Scratch("words-out.csv"), Token);
        Assert.Equal(211, lines.Length);
        Assert.Contains("contribution_text,words_text", lines[0]);
    }

    [Theory]
    [InlineData("image", "region_occlusion", "blur_accuracy")]
    [InlineData("text", "top_words", "typo_accuracy")]
    public async Task A_report_scores_explains_and_corrupts_the_input_and_says_what_it_skips(
        string input,
        string explanation,
        string corruption
    )
    {
        var name = $"reported-{input}";
        await ImportModelAsync(name, input);
        await ImportRowsAsync(name, input);

        var run = await Silo.Oml(
            "model",
            "report",
            name,
            "--data",
            name,
            "--label",
            "label",
            "--full",
            "--json"
        );

        var sections = run.Done().Json.Deserialize<ModelReport>(ContractsJson.Options)!.Sections;
        var metrics = sections
            .SelectMany(section => section.Metrics)
            .ToLookup(metric => metric.Name, metric => metric.Value);
        Assert.All(sections, section => Assert.Null(section.Error));
        Assert.Equal(1, metrics["accuracy"].First());
        Assert.InRange(metrics[corruption].Single(), 0.7, 1);
        Assert.Contains(explanation, run.Out);
        Assert.Contains(
            "Skipped integrated gradients and activations: reports compute no gradients",
            run.Out
        );
    }
}
