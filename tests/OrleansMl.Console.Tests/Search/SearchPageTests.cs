using Microsoft.Playwright;
using OrleansMl.Console.Tests.Operations;
using static Microsoft.Playwright.Assertions;

namespace OrleansMl.Console.Tests.Search;

public sealed class SearchPageTests(ConsoleWorld world, Browser browser)
{
    [Fact]
    public async Task A_search_is_started_by_a_form_and_its_page_shows_what_it_finds()
    {
        await using var tab = await browser.OpenAsync(world.Silo.Url);
        await tab.SignInAsync(ConsoleWorld.Key, "/console/work");
        await tab
            .Page.GetByRole(AriaRole.Link, new() { Name = "Find the best model" })
            .ClickAsync();
        Assert.Empty(await AxeRun.CheckAsync(tab.Page));
        await tab.Page.GetByLabel("Dataset").FillAsync(ConsoleWorld.Model);
        await tab.Page.GetByLabel("Column to predict").FillAsync("side");
        await tab.Page.GetByLabel("Time budget").FillAsync("12s");
        await tab.Page.GetByRole(AriaRole.Button, new() { Name = "Search" }).ClickAsync();

        await Expect(tab.Page.Locator(".bar .pill").First)
            .ToHaveTextAsync("succeeded", new() { Timeout = 90_000 });
        await Expect(tab.Page.Locator("section[aria-labelledby=final-scores]"))
            .ToContainTextAsync("ROC AUC");
        await Expect(tab.Page.Locator("section[aria-labelledby=leaderboard]"))
            .ToContainTextAsync("constant baseline");
        // A chart needs two trials, which a slow machine may not finish in time, so SearchBoardTests checks it.
        await Expect(tab.Page.Locator(".trials").First).ToContainTextAsync("selected");
        await Expect(tab.Page.Locator("dl.facts a[href^='models/']"))
            .ToHaveTextAsync($"{ConsoleWorld.Model}-side@1");
        Assert.Empty(await AxeRun.CheckAsync(tab.Page));
        Assert.Empty(tab.Sins);
    }
}
