using Microsoft.Playwright;
using OrleansMl.Console.Tests.Operations;
using OrleansMl.Console.Tests.Work;
using static Microsoft.Playwright.Assertions;

namespace OrleansMl.Console.Tests.Flows;

public sealed class FlowPageTests(ConsoleWorld world, Browser browser)
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_flow_is_run_watched_and_paused_on_its_page()
    {
        await world.Client.Flows.SetAsync(
            "steady",
            $$"""
            schedule: { cron: "0 3 * * *" }
            steps:
              rows: { do: {{PatientWork.Kind}}, with: { rows: 4 } } # <b>text</b>
              never: { do: {{PatientWork.Kind}}, with: { rows: 8 }, after: [rows], if: 1 > 2 }
            """,
            cancellationToken: Cancel
        );
        await using var tab = await browser.OpenAsync(world.Silo.Url);
        await tab.SignInAsync(ConsoleWorld.Key, "/console/flows");
        await tab.Page.GetByRole(AriaRole.Link, new() { Name = "steady" }).ClickAsync();
        await tab.Page.GetByRole(AriaRole.Button, new() { Name = "Run now" }).ClickAsync();
        await tab.BeLiveAsync();

        var steps = tab.Page.Locator("section", new() { HasText = "Executed by" });
        await Expect(steps).ToContainTextAsync("running");
        await Expect(tab.Page.Locator("svg .busy")).ToContainTextAsync("rows");
        var flow = await world.Client.Flows.GetAsync("steady", Cancel);
        var step = (await steps.GetByRole(AriaRole.Link).First.GetAttributeAsync("href"))![
            "work/".Length..
        ];
        Assert.StartsWith(flow.Run!, step);
        // It does the rest once it was stopped and resumed.
        await world.Client.Work.CancelAsync(step, Cancel);
        await Expect(steps).ToContainTextAsync("failed");
        await Expect(tab.Page.Locator("section", new() { HasText = "Calendar" }))
            .ToContainTextAsync("1 failed or did not run");

        await tab.Page.GetByRole(AriaRole.Button, new() { Name = "Pause" }).ClickAsync();
        await Expect(tab.Page.Locator("section", new() { HasText = "Upcoming runs" }))
            .ToContainTextAsync("the flow is paused");
        await Expect(tab.Page.Locator("details").Last).ToContainTextAsync("<b>text</b>");
        Assert.Empty(tab.Sins);
    }
}
