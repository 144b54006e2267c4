using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace OrleansMl.Console.Tests.Operations;

public sealed class OverviewTests(ConsoleWorld world, Browser browser)
{
    [Fact]
    public async Task The_overview_shows_models_silos_slots_and_the_newest_runs()
    {
        await world.PredictAsync(3);
        await using var tab = await browser.OpenAsync(world.Silo.Url);
        await tab.SignInAsync(ConsoleWorld.Key);

        await Expect(tab.Page.GetByRole(AriaRole.Heading, new() { Level = 1 }))
            .ToContainTextAsync("Cluster");
        var model = tab
            .Page.Locator("#serving .overview-table tr")
            .Filter(new() { Has = tab.Page.Locator($"a[href='models/{ConsoleWorld.Model}']") });
        await Expect(model).ToContainTextAsync("healthy");
        var silo = tab.Page.Locator(".silos > li", new() { HasText = "silo-1" });
        await Expect(silo).ToContainTextAsync("active");
        await Expect(silo).ToContainTextAsync("gateway, serve, train");
        await Expect(silo.Locator(".silo-slots")).ToContainTextAsync("cpu:0");
        var newest = tab.Page.GetByRole(AriaRole.Region, new() { Name = "Recent runs" });
        await Expect(newest.Locator("tbody a[href^='runs/']").First).ToBeVisibleAsync();
        await tab.BeLiveAsync();
        Assert.Empty(tab.Sins);
    }

    [Fact]
    public async Task An_empty_cluster_says_what_to_do_and_needs_no_key_on_loopback()
    {
        await using var tab = await browser.OpenAsync(world.Empty.Url);

        await tab.Page.GotoAsync("/console");
        await Expect(tab.Page.GetByText("oml dataset import")).ToBeVisibleAsync();
        await Expect(tab.Page.GetByText("Nothing is running or waiting.")).ToBeVisibleAsync();
        await Expect(tab.Page.GetByText("No compute slots.")).ToBeVisibleAsync();
        await Expect(tab.Page.GetByText("Connected over loopback as")).ToBeVisibleAsync();
        await tab.Page.GetByRole(AriaRole.Link, new() { Name = "Models" }).ClickAsync();
        await Expect(tab.Page.GetByText("No models yet")).ToBeVisibleAsync();
        await tab.Page.GetByRole(AriaRole.Link, new() { Name = "Runs" }).ClickAsync();
        await Expect(tab.Page.GetByText("No runs yet")).ToBeVisibleAsync();
        await tab.Page.GotoAsync("/console/sign-in");
        await Expect(tab.Page).ToHaveURLAsync(world.Empty.Url + "/console");
    }

    [Fact]
    public async Task A_missing_resource_gets_a_not_found_page()
    {
        await using var tab = await browser.OpenAsync(world.Empty.Url);

        foreach (
            var (path, status, text) in new[]
            {
                ("/console/nowhere", 404, "Page /console/nowhere was not found"),
                ("/console/runs/none", 404, "Training run 'none' was not found"),
                ("/console/models/none", 404, "Model 'none' was not found"),
                ("/console/runs?phase=never", 400, "unknown phase 'never'"),
                ("/console/runs?offset=-1", 400, "offset: expected an integer"),
            }
        )
        {
            var answer = await tab.Page.GotoAsync(path);
            Assert.Equal(status, answer!.Status);
            await Expect(tab.Page.Locator("main")).ToContainTextAsync(text);
            await Expect(tab.Page.GetByRole(AriaRole.Heading, new() { Level = 1 }))
                .ToBeVisibleAsync();
        }
        Assert.Empty(tab.Sins);
    }

    [Fact]
    public async Task A_page_reports_that_its_silo_is_down_and_reconnects_when_it_returns()
    {
        var folder = Directory.CreateTempSubdirectory("oml-console-lost-").FullName;
        try
        {
            // Use a path base, which the connection must honor too.
            var silo = await HostedSilo.StartAsync(
                folder,
                "--roles",
                "gateway",
                "--Gateway:PathBase",
                "/team/ml"
            );
            var url = silo.Url;
            await using var tab = await browser.OpenAsync(url);
            await tab.Page.GotoAsync("/team/ml/console");
            await tab.BeLiveAsync();

            // The page reconnects immediately, while the stopping silo could still accept it.
            silo.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();
            await using var again = await tab.Page.APIRequest.PostAsync(
                url + "/console/_blazor/negotiate?negotiateVersion=1"
            );
            Assert.Equal(503, again.Status);
            await Expect(tab.Page.GetByText("The connection to the silo was lost."))
                .ToBeVisibleAsync();
            await silo.DisposeAsync();
            await Expect(tab.Page.GetByText("The connection to the silo was lost."))
                .ToBeVisibleAsync();
            var last = await tab.Page.Locator("p.as-of").InnerTextAsync();

            await using var restarted = await HostedSilo.StartAsync(
                folder,
                "--roles",
                "gateway",
                "--url",
                url,
                "--Gateway:PathBase",
                "/team/ml"
            );
            await Expect(tab.Page.GetByText("The connection to the silo was lost."))
                .ToBeHiddenAsync();
            // The old page looks live until it reloads.
            await Expect(tab.Page.Locator("p.as-of")).Not.ToHaveTextAsync(last);
            await tab.BeLiveAsync();
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    [Fact]
    public async Task A_page_that_never_connects_is_static_and_says_so()
    {
        await using var tab = await browser.OpenAsync(world.Empty.Url);
        await tab.Page.RouteAsync("**/_blazor/negotiate**", route => route.AbortAsync());

        await tab.Page.GotoAsync("/console");

        await Expect(tab.Page.GetByText("Live updates have stopped.")).ToBeVisibleAsync();
        await Expect(tab.Page.Locator("p.as-of.still")).ToBeVisibleAsync();
        await Expect(tab.Page.Locator("p.as-of.live")).ToHaveCountAsync(0);
        await tab.Page.UnrouteAllAsync();
        await tab.Page.GetByRole(AriaRole.Link, new() { Name = "Reload the page" }).ClickAsync();
        await tab.BeLiveAsync();
        await Expect(tab.Page.GetByText("Live updates have stopped.")).ToBeHiddenAsync();
    }

    [Fact]
    public async Task The_keyboard_reaches_the_content_first()
    {
        await using var tab = await browser.OpenAsync(world.Empty.Url);
        await tab.Page.GotoAsync("/console/models");

        await tab.Page.Keyboard.PressAsync("Tab");
        await Expect(tab.Page.GetByText("Skip to content")).ToBeFocusedAsync();
        await tab.Page.Keyboard.PressAsync("Enter");
        await Expect(tab.Page.Locator("main")).ToBeFocusedAsync();
    }
}
