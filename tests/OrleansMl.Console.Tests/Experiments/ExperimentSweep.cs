using System.Net;
using AngleSharp.Dom;
using Microsoft.Playwright;
using OrleansMl.Console.Tests.Operations;
using OrleansMl.Console.Tests.Sweep;
using static Microsoft.Playwright.Assertions;

namespace OrleansMl.Console.Tests.Experiments;

public sealed class ExperimentSweep(SweepSite site, Browser browser)
    : PageSweep<ExperimentSweep>(site, browser),
        ISweptArea
{
    private const string List = "experiments?experiment={experiment}";
    private const string Comparison = "experiments/compare?run={parent}&run={small}&run={medium}";

    public static SweptPage[] Pages =>
        [
            new("runs?sort=-score"),
            new("experiments", "experiment"),
            new(
                "experiments/runs?filter=params.seed = '7'&column=params.text&column=tags.team",
                "small",
                "tag"
            ),
            new(Comparison, "parent", "param-small", "dataset"),
            new(
                "experiments/runs/{parent}?file=notes.html",
                "experiment",
                "parent",
                "small",
                "user",
                "note",
                "tag",
                "param-parent",
                "dataset",
                "source",
                "file",
                "content"
            ),
            new("experiments/by-id/{experimentId}") { IsDownload = true },
            new("experiments/runs.csv") { IsDownload = true },
            new("experiments/runs/{parent}/file?path=notes.html") { IsDownload = true },
        ];

    static Task ISweptArea.SeedAsync(SweepProject project) =>
        new ExperimentSeed(project).RunAsync();

    [Theory]
    [InlineData("", "parent medium small")]
    [InlineData("&sort=params.size", "small medium parent")]
    [InlineData("&sort=-metrics.accuracy&offset=1", "medium parent")]
    [InlineData("&filter=metrics.loss > 0.15&source=mlflow&status=running", "medium small")]
    [InlineData("&name='><b x-hostile>shop:MED", "medium")]
    [InlineData("&source=training", "")]
    public async Task The_table_and_its_download_have_the_same_runs_in_the_same_order(
        string query,
        string expected
    )
    {
        var ids = expected
            .Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(name => Site.Own.Values[name])
            .ToList();

        using var page = await OpenAsync(List + query);
        var csv = await Site.Viewer.GetStringAsync(
            Site.Own.Resolve($"experiments/runs.csv?experiment={{experiment}}{query}"),
            Token
        );

        Assert.Equal(
            ids,
            page.QuerySelectorAll("tbody input").Select(box => box.GetAttribute("value"))
        );
        Assert.Equal(ids, csv.Split('\n')[1..^1].Select(line => line.Split(',')[0]));
    }

    [Fact]
    public async Task An_invalid_filter_is_explained_next_to_the_form_that_still_holds_it()
    {
        using var response = await Site.Viewer.GetAsync(
            "experiments?filter=params.size > 3",
            Token
        );
        using var page = PageMarkup.Parse(await response.Content.ReadAsStringAsync(Token));

        Assert.Equal(HttpStatusCode.BadRequest, response.StatusCode);
        Assert.Contains("Invalid comparator '>'", page.QuerySelector("#filter-error")!.TextContent);
        Assert.Equal("params.size > 3", page.QuerySelector("#filter")!.GetAttribute("value"));
    }

    [Fact]
    public async Task A_comparison_overlays_curves_marks_the_best_and_lists_what_differs()
    {
        using var page = await OpenAsync(Comparison);

        Assert.Equal(["loss"], Texts(page, "#curves .chart-title"));
        Assert.Equal(
            ["0,1 2,0.1", "0,1 2,0.3", "0,1 2,0.2"],
            page.QuerySelectorAll("#curves polyline")
                .Select(line => line.GetAttribute("data-values"))
        );
        Assert.Contains("NaN or infinite", page.QuerySelector("#curves")!.TextContent);
        Assert.Equal(["★ 0.9000", "★ 0.1000"], Texts(page, "td.best"));
        Assert.Equal(["size", "text"], Texts(page, "[aria-label='Differing parameters'] tbody th"));
        Assert.Contains("different data", page.QuerySelector(".notice.warn")!.TextContent);
        Assert.Equal(3, page.QuerySelectorAll(".parallel polyline").Length);
        Assert.Equal(3, page.QuerySelectorAll("circle.dot").Length);
    }

    [Fact]
    public async Task A_training_run_is_found_in_the_run_list_and_compared_with_a_logged_run()
    {
        using var found = await OpenAsync("runs?q=SHOP-FIRST&sort=name");
        using var missing = await OpenAsync("runs?q=no-such-run");

        Assert.Equal(
            "shop.run",
            Assert.Single(found.QuerySelectorAll("tbody input")).GetAttribute("value")
        );
        Assert.Equal(["No run matches"], Texts(missing, ".empty-title"));

        // The run is copied to its experiment in the background, and each request waits for only one pass.
        var address = Site.Own.Resolve("experiments/compare?run={p}.run&run={small}");
        using var deadline = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        while (!await ExistsAsync(address, deadline.Token)) { }

        using var page = await OpenAsync(address);
        Assert.Equal("runs/shop.run", page.QuerySelector(".run-legend a")!.GetAttribute("href"));
    }

    [Fact]
    public async Task A_logged_model_is_listed_and_an_artifact_is_never_sent_as_a_page()
    {
        using var page = await OpenAsync("experiments/runs/{parent}");
        var download = page.QuerySelector("[aria-label='Download notes.html']")!
            .GetAttribute("href");
        using var file = await Site.Viewer.GetAsync(download, Token);

        Assert.Contains("<b x-hostile>forest", Texts(page, ".run-items strong"));
        Assert.Equal(["loss"], Texts(page, ".chart-title"));
        Assert.Equal("application/octet-stream", file.Content.Headers.ContentType!.MediaType);
        Assert.Equal(Site.Own.Hostile("content"), await file.Content.ReadAsStringAsync(Token));
    }

    [Fact]
    public async Task The_link_that_MLflow_prints_opens_the_run_and_a_selection_survives_filtering()
    {
        var page = (await Site.GetTabAsync(Browser, Site.Viewer)).Page;
        var link = Site.Own.Resolve("../#/experiments/{experimentId}/runs/{small}");
        await page.GotoAsync(
            new Uri(Site.Console, link).AbsoluteUri,
            new() { WaitUntil = WaitUntilState.Commit }
        );

        await page.GetByRole(AriaRole.Link, new() { Name = "Compare with" }).ClickAsync();
        await page.WaitForURLAsync(url => url.Contains("&selected=", StringComparison.Ordinal));
        await page.GetByRole(AriaRole.Checkbox, new() { Name = "shop:medium" }).CheckAsync();
        await page.GetByLabel("Name contains").FillAsync("shop:parent");
        await page.GetByRole(AriaRole.Button, new() { Name = "Apply" }).ClickAsync();
        await page.WaitForURLAsync(url => url.Contains("name=shop", StringComparison.Ordinal));
        await page.GetByRole(AriaRole.Checkbox, new() { Name = "shop:parent" }).CheckAsync();
        await page.GetByRole(AriaRole.Button, new() { Name = "Compare" }).ClickAsync();

        await Expect(page.Locator("h1")).ToHaveTextAsync("Compare 3 runs");
        await page.WaitForLoadStateAsync();
        await page.Locator("#curves circle").First.HoverAsync(new() { Force = true });
        await Expect(page.Locator(".chart-tip")).ToContainTextAsync("step: 2");
    }

    private static IEnumerable<string> Texts(IDocument page, string selector) =>
        page.QuerySelectorAll(selector).Select(element => element.TextContent.Trim());

    private async Task<bool> ExistsAsync(string address, CancellationToken token)
    {
        using var response = await Site.Viewer.GetAsync(address, token);
        return response.StatusCode != HttpStatusCode.NotFound;
    }

    private async Task<IDocument> OpenAsync(string path) =>
        PageMarkup.Parse(await Site.Viewer.GetStringAsync(Site.Own.Resolve(path), Token));
}
