using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;
using OrleansMl.Console.Layout;
using OrleansMl.Console.Operations;
using OrleansMl.Console.Tests.Operations;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Trust;
using static Microsoft.Playwright.Assertions;

namespace OrleansMl.Console.Tests.Training;

public sealed class RunPageTests(ConsoleWorld world, Browser browser)
{
    private const string Curve = "#chart-loss-title";

    [Fact]
    public async Task A_running_run_draws_its_curve_live_and_can_be_cancelled_on_its_page()
    {
        var run = await world.SubmitEndlessAsync("endless");
        await using var tab = await browser.OpenAsync(world.Silo.Url);
        await tab.SignInAsync(ConsoleWorld.Key, $"/console/runs/{run}");

        await Expect(tab.Page.Locator(Curve)).ToBeVisibleAsync();
        await tab.BeLiveAsync();
        var first = await PointsAsync(tab.Page);
        // The page must update without reloading.
        await tab.Page.EvaluateAsync("window.sameDocument = true");
        await tab.Page.WaitForFunctionAsync(
            "first => [...document.querySelectorAll('polyline')].some(line => Number(line.dataset.points) > first + 3)",
            first
        );
        Assert.True(await tab.Page.EvaluateAsync<bool>("window.sameDocument === true"));
        await Expect(tab.Page.Locator(".title .pill")).ToHaveTextAsync("running");

        await tab.Page.GetByRole(AriaRole.Link, new() { Name = "Cancel…" }).ClickAsync();
        await tab.Page.GetByRole(AriaRole.Button, new() { Name = "Cancel the run" }).ClickAsync();
        await Expect(tab.Page.Locator(".title .pill")).ToHaveTextAsync("cancelled");
        Assert.Equal(
            TrainingRunPhase.Cancelled,
            (await world.Client.Runs.WaitAsync(run, TestContext.Current.CancellationToken)).Phase
        );
        var audit = await world.Client.Keys.AuditAsync(
            cancellationToken: TestContext.Current.CancellationToken
        );
        Assert.Contains(audit.Items, record =>
            record is { Action: "run.cancel", Subject: "run/endless", Actor: "root" }
            && record.Outcome == AuditOutcome.Done
        );
        Assert.Empty(tab.Sins);
    }

    [Fact]
    public async Task A_page_that_is_left_while_its_run_trains_releases_the_silo()
    {
        var views = world.Silo.Services.GetRequiredService<LiveViewSlots>();
        var run = await world.SubmitEndlessAsync("left");
        await using var tab = await browser.OpenAsync(world.Silo.Url);
        await tab.SignInAsync(ConsoleWorld.Key, $"/console/runs/{run}");
        await Expect(tab.Page.Locator(Curve)).ToBeVisibleAsync();
        await tab.BeLiveAsync();
        var open = views.Taken;

        await tab.Page.GotoAsync("about:blank");

        // A view that kept running would hold its slot and a thread forever.
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(
            TestContext.Current.CancellationToken
        );
        patience.CancelAfter(TimeSpan.FromMilliseconds(Browser.Patience));
        while (views.Taken >= open)
            await Task.Delay(TimeSpan.FromMilliseconds(20), TimeProvider.System, patience.Token);
        await world.Client.Runs.CancelAsync(run, TestContext.Current.CancellationToken);
    }

    [Fact]
    public async Task The_page_of_a_finished_run_is_complete_without_JavaScript()
    {
        await using var tab = await browser.OpenAsync(world.Silo.Url, script: false);
        await tab.SignInAsync(ConsoleWorld.Key, $"/console/runs/{world.Run.Id}");

        await Expect(tab.Page.Locator(".title .pill")).ToHaveTextAsync("succeeded");
        await Expect(tab.Page.Locator("polyline").First).ToBeAttachedAsync();
        await Expect(tab.Page.GetByRole(AriaRole.Link, new() { Name = "moons@1" }).First)
            .ToBeVisibleAsync();
        await Expect(tab.Page.GetByText("Scores of the final model")).ToBeVisibleAsync();
        await Expect(tab.Page.GetByText("silo-1/cpu:0")).ToBeVisibleAsync();
    }

    [Fact]
    public async Task Runs_are_listed_by_phase()
    {
        await using var tab = await browser.OpenAsync(world.Silo.Url);
        await tab.SignInAsync(ConsoleWorld.Key, "/console/runs");

        await tab.Page.GetByRole(AriaRole.Link, new() { Name = "Succeeded" }).ClickAsync();
        var rows = tab.Page.Locator("tbody tr");
        await Expect(rows.Filter(new() { HasNotText = "succeeded" })).ToHaveCountAsync(0);
        await Expect(
                rows.Filter(new() { Has = tab.Page.Locator($"a[href='runs/{world.Run.Id}']") })
            )
            .ToContainTextAsync("moons@1");
        await tab.Page.GetByRole(AriaRole.Link, new() { Name = "Failed" }).ClickAsync();
        await Expect(tab.Page.GetByText("No run has the status failed")).ToBeVisibleAsync();
    }

    private static Task<int> PointsAsync(IPage page) =>
        page.EvaluateAsync<int>(
            "Math.max(0, ...[...document.querySelectorAll('polyline')].map(line => Number(line.dataset.points)))"
        );
}
