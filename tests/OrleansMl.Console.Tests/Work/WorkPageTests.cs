using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;
using OrleansMl.Console.Operations;
using OrleansMl.Console.Tests.Operations;
using OrleansMl.Contracts.Trust;
using static Microsoft.Playwright.Assertions;

namespace OrleansMl.Console.Tests.Work;

public sealed class WorkPageTests(ConsoleWorld world, Browser browser)
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_task_of_a_registered_type_is_watched_cancelled_and_resumed_on_its_page()
    {
        var work = await world.Client.Work.SubmitAsync(
            PatientWork.Kind,
            "rows: 4000 # <b>text</b>",
            "patience",
            cancellationToken: Cancel
        );
        await using var tab = await browser.OpenAsync(world.Silo.Url);
        await tab.SignInAsync(ConsoleWorld.Key, $"/console/work/{work.Id}");
        await tab.BeLiveAsync();

        await Expect(tab.Page.Locator(".bar")).ToContainTextAsync("1,000 of 4,000 rows (25%)");
        await tab.Page.GetByRole(AriaRole.Link, new() { Name = "Cancel…" }).ClickAsync();
        await tab.Page.GetByRole(AriaRole.Button, new() { Name = "Cancel the task" }).ClickAsync();
        await Expect(tab.Page.Locator(".bar .pill")).ToHaveTextAsync("cancelled");
        await tab.Page.GetByRole(AriaRole.Link, new() { Name = "Resume…" }).ClickAsync();
        await tab.Page.GetByRole(AriaRole.Button, new() { Name = "Resume the task" }).ClickAsync();
        await Expect(tab.Page.Locator(".bar .pill")).ToHaveTextAsync("succeeded");

        await Expect(tab.Page.Locator("details").First).ToContainTextAsync("<b>text</b>");
        var audit = await world.Client.Keys.AuditAsync(cancellationToken: Cancel);
        Assert.Contains(audit.Items, record =>
            record is { Action: "work.resume", Subject: "work/patience", Actor: "root" }
        );
        Assert.Empty(tab.Sins);
    }

    [Fact]
    public async Task A_hidden_tab_is_not_refreshed_until_it_is_shown()
    {
        var work = await world.Client.Work.SubmitAsync(
            PatientWork.Kind,
            "rows: 8",
            "hidden-tab",
            cancellationToken: Cancel
        );
        await using var tab = await browser.OpenAsync(world.Silo.Url);
        await tab.Page.AddInitScriptAsync(
            "Object.defineProperty(document, 'hidden', { get: () => !window.isShown })"
        );
        await tab.SignInAsync(ConsoleWorld.Key, $"/console/work/{work.Id}");
        await tab.BeLiveAsync();

        await world.Client.Work.CancelAsync(work.Id, Cancel);
        await world.Client.Work.WatchAsync(work.Id, Cancel).LastAsync(Cancel);
        for (var refresh = 0; refresh < 5; refresh++)
            await world.Silo.Services.GetRequiredService<LiveClock>().NextAsync(Cancel);
        Assert.DoesNotContain("cancel", await tab.Page.Locator(".bar .pill").InnerTextAsync());

        await tab.Page.EvaluateAsync(
            "window.isShown = true; document.dispatchEvent(new Event('visibilitychange'))"
        );
        await Expect(tab.Page.Locator(".bar .pill")).ToHaveTextAsync("cancelled");
    }

    [Fact]
    public async Task A_scripts_output_is_shown_as_text()
    {
        Assert.SkipUnless(File.Exists("/usr/bin/python3"), "Python is not installed.");
        var work = await world.Client.Work.SubmitAsync(
            "script",
            """{ entry: a.py, source: "print('<i>' + 'loss', 0.5)" }""",
            cancellationToken: Cancel
        );
        await world.Client.Work.WatchAsync(work.Id, Cancel).LastAsync(Cancel);

        await using var tab = await browser.OpenAsync(world.Silo.Url);
        await tab.SignInAsync(ConsoleWorld.Key, $"/console/work/{work.Id}");

        await Expect(tab.Page.GetByLabel("Output of the latest attempt"))
            .ToHaveTextAsync("<i>loss 0.5");
        Assert.Empty(tab.Sins);
    }

    [Fact]
    public async Task Imports_are_listed_only_for_viewers_of_all_models()
    {
        await using var tab = await browser.OpenAsync(world.Silo.Url);
        await tab.SignInAsync(ConsoleWorld.Key, "/console/work?phase=succeeded&q=import+moons@1");
        await tab
            .Page.GetByRole(AriaRole.Link, new() { Name = "Import moons@1", Exact = true })
            .First.ClickAsync();

        await Expect(tab.Page.Locator(".bar")).ToContainTextAsync("(100%), 400 rows");

        var (_, secret) = await world.CreateKeyAsync(AccessRole.Reader, ConsoleWorld.Model);
        await using var limited = await browser.OpenAsync(world.Silo.Url);
        await limited.SignInAsync(secret);
        await Expect(limited.Page.GetByRole(AriaRole.Link, new() { Name = "Runs", Exact = true }))
            .ToBeVisibleAsync();
        await Expect(limited.Page.GetByRole(AriaRole.Link, new() { Name = "Tasks", Exact = true }))
            .ToHaveCountAsync(0);
        var answer = await limited.Page.GotoAsync("/console/work");
        Assert.Equal(403, answer!.Status);
    }
}
