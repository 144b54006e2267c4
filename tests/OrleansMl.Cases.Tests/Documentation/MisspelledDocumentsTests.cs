using System.Text.RegularExpressions;

namespace OrleansMl.Cases.Tests.Documentation;

/// <summary>Every document type reports an unknown key and suggests the intended one.</summary>
public sealed class MisspelledDocumentsTests(CasesSilo silo)
{
    [Theory]
    [InlineData("tables/iris-linear.yaml", "trainer", "train")]
    [InlineData("serving/batch-scoring.yaml", "prefix", "job create")]
    [InlineData("serving/batch-schedule.yaml", "overlap", "schedule create misspelt")]
    [InlineData("serving/pipeline-ensemble.yaml", "outputs", "pipeline create misspelt")]
    [InlineData("serving/events-subscription.yaml", "maxTries", "subscription create from to")]
    [InlineData("federated/federated-fashion.yaml", "cohort", "federated-job create")]
    [InlineData("federated/simulate-fashion.yaml", "data", "federated-job simulate")]
    public async Task A_files_unknown_key_is_named(string example, string key, string command)
    {
        var text = await File.ReadAllTextAsync(
            Path.Combine(DocumentedWorld.Root(), "examples", example),
            TestContext.Current.CancellationToken
        );
        var path = silo.Scratch($"misspelt-{Path.GetFileName(example)}");
        await File.WriteAllTextAsync(
            path,
            Regex.Replace(text, $@"\b{key}:", $"{key}x:"),
            TestContext.Current.CancellationToken
        );

        var rejected = await silo.Oml([.. command.Split(' '), path]);

        AssertNamed(key, rejected.Ended(2).Error);
    }

    [Fact]
    public async Task An_uploads_unknown_option_is_named_and_nothing_is_imported()
    {
        using var form = new MultipartFormDataContent
        {
            { new StringContent("""{"appendx":true}"""), "options" },
            { new StringContent("a\n1\n"), "file", "a.csv" },
        };

        AssertNamed("append", await PostAsync("/api/v1/datasets/misspelt/import", form));

        Assert.Equal(3, (await silo.Oml("dataset", "show", "misspelt")).Code);
    }

    [Fact]
    public async Task An_explanations_unknown_key_is_named()
    {
        (await silo.Oml("model", "import", "explained", CasesSilo.File("docs/points.onnx"))).Done();
        using var body = new StringContent(
            """{"instances":[{"x":[1,2]}],"parameters":{"explain":{"methodx":"occlusion"}}}"""
        );
        body.Headers.ContentType = new("application/json");

        AssertNamed("method", await PostAsync("/api/v1/models/explained/predict", body));
    }

    private static void AssertNamed(string key, string error)
    {
        Assert.Contains($"'{key}x'", error, StringComparison.Ordinal);
        Assert.Contains($"'{key}'", error, StringComparison.Ordinal);
    }

    // Returns decoded text, since JSON escapes apostrophes.
    private async Task<string> PostAsync(string path, HttpContent body)
    {
        using var answer = await silo.Http.PostAsync(
            path,
            body,
            TestContext.Current.CancellationToken
        );
        Assert.Equal(400, (int)answer.StatusCode);
        return Regex.Unescape(
            await answer.Content.ReadAsStringAsync(TestContext.Current.CancellationToken)
        );
    }
}
