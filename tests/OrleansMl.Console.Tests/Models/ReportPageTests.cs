using Microsoft.Playwright;
using OrleansMl.Client.Reports;
using OrleansMl.Console.Tests.Operations;
using static Microsoft.Playwright.Assertions;

namespace OrleansMl.Console.Tests.Models;

public sealed class ReportPageTests(ConsoleWorld world, Browser browser)
{
    private const float ComputeTimeout = 300_000;

    [Fact]
    public async Task A_report_is_computed_compared_and_downloaded_from_the_models_page()
    {
        foreach (var version in new[] { 1, 2 })
        {
            await world.Client.Reports.ComputeAsync(
                new ReportRequest
                {
                    Model = $"{ConsoleWorld.Model}@{version}",
                    Dataset = ConsoleWorld.Model,
                    Label = "side",
                    Groups = ["y"],
                },
                cancellationToken: TestContext.Current.CancellationToken
            );
        }

        await using var tab = await browser.OpenAsync(
            world.Silo.Url,
            scheme: ColorScheme.Dark,
            width: 390
        );
        var page = tab.Page;
        await tab.SignInAsync(ConsoleWorld.Key, $"/console/models/{ConsoleWorld.Model}");
        await tab.BeLiveAsync();

        // Version 2 was imported, so its full report needs the short one's dataset.
        await page.GetByLabel("Open the report on version 2").ClickAsync();
        await page.GetByText("Compute the full report").ClickAsync();
        await Expect(page.GetByRole(AriaRole.Heading, new() { Name = "Full report" }))
            .ToBeVisibleAsync(new() { Timeout = ComputeTimeout });
        await Expect(page.GetByRole(AriaRole.Status))
            .ToHaveCountAsync(0, new() { Timeout = ComputeTimeout });
        await Expect(page.GetByRole(AriaRole.Img, new() { Name = "Score by y" }))
            .ToBeVisibleAsync();

        await page.GetByLabel("Compare with version").FillAsync("1");
        await page.GetByRole(AriaRole.Button, new() { Name = "Compare" }).ClickAsync();
        await Expect(page.GetByRole(AriaRole.Row, new() { Name = "performance.roc_auc" }))
            .ToBeVisibleAsync();
        Assert.Empty(await AxeRun.CheckAsync(page));
        Assert.True(
            await page.EvaluateAsync<bool>(
                "document.documentElement.scrollWidth <= document.documentElement.clientWidth"
            )
        );

        var download = await page.RunAndWaitForDownloadAsync(() =>
            page.GetByText("Download as HTML").ClickAsync()
        );
        Assert.Equal($"{ConsoleWorld.Model}-2-report.html", download.SuggestedFilename);
        Assert.Empty(tab.Sins);
    }
}
