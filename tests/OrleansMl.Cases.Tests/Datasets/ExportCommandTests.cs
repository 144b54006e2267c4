using System.Net;

namespace OrleansMl.Cases.Tests.Datasets;

public sealed class ExportCommandTests(CasesSilo silo)
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_split_is_exported_by_the_command_the_route_and_the_console()
    {
        var imported = await silo.Oml(
            "dataset",
            "import",
            "exported",
            CasesSilo.File("edges/day-whole.csv"),
            "--test",
            "0.3",
            "--json"
        );
        var testRows = imported
            .Done()
            .Json.GetProperty("statistics")
            .EnumerateArray()
            .Last()
            .GetProperty("rows")
            .GetInt32();
        var path = silo.Scratch("exported.csv");

        var export = await silo.Oml("dataset", "export", "exported", path, "--split", "test");

        Assert.Contains($"{testRows} rows of exported@1", export.Done().Out);
        Assert.Equal(testRows + 1, (await File.ReadAllLinesAsync(path, Token)).Length);
        foreach (var root in new[] { "api/v1", "console" })
        {
            using var response = await GetAsync(
                $"{root}/datasets/exported/versions/1/export?format=csv&split=test"
            );
            Assert.Equal(
                "exported-v1-test.csv",
                response.Content.Headers.ContentDisposition?.FileName
            );
            Assert.Equal(
                await File.ReadAllTextAsync(path, Token),
                await response.Content.ReadAsStringAsync(Token)
            );
        }

        using var page = await GetAsync("console/lineage/data/exported@1");
        Assert.Contains(
            "href=\"datasets/exported/versions/1/export?format=csv\"",
            await page.Content.ReadAsStringAsync(Token)
        );

        using var rejected = await GetAsync(
            "api/v1/datasets/exported/versions/1/export?split=holdout"
        );
        Assert.Equal(HttpStatusCode.BadRequest, rejected.StatusCode);
        (await silo.Oml("dataset", "export", "exported", path, "--split", "holdout")).Ended(2);
        Assert.Equal(testRows + 1, (await File.ReadAllLinesAsync(path, Token)).Length);
    }

    private Task<HttpResponseMessage> GetAsync(string path) =>
        silo.Http.GetAsync(new Uri(path, UriKind.Relative), Token);
}
