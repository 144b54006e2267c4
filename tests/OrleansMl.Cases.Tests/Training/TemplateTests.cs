using System.Net.Http.Json;
using System.Text;

namespace OrleansMl.Cases.Tests.Training;

/// <summary>A table and a target column suffice to train a model.</summary>
public sealed class TemplateTests(CasesSilo silo)
{
    [Theory]
    [InlineData("data/codes", "side")]
    [InlineData("data/dates", "season")]
    [InlineData("data/empty-targets", "outcome")]
    [InlineData("data/inputs-0-1", "room")]
    [InlineData("data/spaces-in-names", "tree name")]
    [InlineData("data/target-0-1", "bought")]
    [InlineData("data/three-kinds", "plant")]
    [InlineData("more/year", "left")]
    [InlineData("more/seen", "load")]
    [InlineData("more/store", "spend")]
    public async Task A_written_configuration_trains_as_it_is(string table, string target)
    {
        var dataset = $"template-{Path.GetFileName(table)}";
        var file = silo.Scratch($"{dataset}.yaml");
        (await silo.Oml("dataset", "import", dataset, CasesSilo.File($"{table}.csv"))).Done();

        var written = (await silo.Oml("train", "--template", dataset, "--target", target)).Done();
        await File.WriteAllTextAsync(file, written.Out, TestContext.Current.CancellationToken);
        var check = (await silo.Oml("train", file, "--check", "--json")).Done().Json;
        var run = (await silo.Oml("train", file, "--follow", "--json")).Done().Json;

        Assert.Equal(target, check.GetProperty("outputs")[0].GetProperty("column").GetString());
        foreach (var evaluation in run.GetProperty("evaluations").EnumerateArray())
            Assert.NotEmpty(evaluation.GetProperty("baseline").EnumerateObject());
    }

    [Fact]
    public async Task Over_HTTP_a_configuration_is_written_and_checked_too()
    {
        var cancel = TestContext.Current.CancellationToken;
        (
            await silo.Oml("dataset", "import", "template-http", CasesSilo.File("data/codes.csv"))
        ).Done();

        using var written = await silo.Http.PostAsJsonAsync(
            "api/v1/runs/template",
            new { dataset = "template-http", targets = new[] { "side" } },
            cancel
        );
        var yaml = await written.EnsureSuccessStatusCode().Content.ReadAsStringAsync(cancel);
        using var body = new StringContent(yaml, Encoding.UTF8, "application/yaml");
        using var check = await silo.Http.PostAsync("api/v1/runs/check", body, cancel);

        Assert.Contains(
            "\"template-http@1\"",
            await check.EnsureSuccessStatusCode().Content.ReadAsStringAsync(cancel)
        );
        var mistyped = await silo.Oml("train", "--template", "template-http", "--target", "sied");
        Assert.Contains("did you mean 'side'?", mistyped.Ended(2).Error);
    }

    [Fact]
    public async Task A_configuration_that_is_not_UTF_8_is_rejected()
    {
        var run = await silo.Oml("train", CasesSilo.File("data/config-windows-1252.yaml"));

        Assert.Contains("0xFC near byte 3 (line 1). Save it as UTF-8.", run.Ended(2).Error);
    }
}
