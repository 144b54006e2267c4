using Microsoft.Playwright;
using OrleansMl.Console.Tests.Operations;
using OrleansMl.Contracts.Federated;
using static Microsoft.Playwright.Assertions;

namespace OrleansMl.Console.Tests.Federated;

public sealed class JobPageTests(ConsoleWorld world, Browser browser)
{
    [Fact]
    public async Task A_job_page_shows_new_rounds_and_can_pause_resume_and_cancel_the_job()
    {
        const string Job = "endless-rounds";
        await FederatedJobs.SubmitAsync(world, Job, rounds: 1_000);
        var devices = await FederatedJobs.OpenDevicesAsync(world, Job);
        await using var tab = await browser.OpenAsync(world.Silo.Url);
        await tab.SignInAsync(ConsoleWorld.Key, $"/console/federated/{Job}");
        await tab.BeLiveAsync();
        await Expect(tab.Page.GetByText("No completed rounds yet")).ToBeVisibleAsync();

        await FederatedJobs.TakePartAsync(devices);

        var rounds = tab.Page.GetByRole(
            AriaRole.Group,
            new() { Name = "Completed rounds", Exact = true }
        );
        await Expect(rounds.Locator("tbody tr")).ToHaveCountAsync(1);
        await Expect(rounds.Locator("tbody tr").First).ToContainTextAsync("done");
        await Expect(tab.Page.Locator("#chart-accuracy-title")).ToBeVisibleAsync();
        await Expect(tab.Page.Locator("#round")).ToHaveTextAsync("2");

        await CommandAsync(tab.Page, "Pause");
        await Expect(tab.Page.Locator(".bar .pill")).ToHaveTextAsync("pausing");
        await FederatedJobs.TakePartAsync(devices);
        await Expect(tab.Page.Locator(".bar .pill")).ToHaveTextAsync("paused");
        await CommandAsync(tab.Page, "Resume");
        await Expect(tab.Page.Locator(".bar .pill")).ToHaveTextAsync("running");
        await CommandAsync(tab.Page, "Cancel");
        await Expect(tab.Page.Locator(".bar .pill")).ToHaveTextAsync("cancelled");

        var job = await world.Client.Federated.GetAsync(Job, TestContext.Current.CancellationToken);
        Assert.Equal(FederatedJobPhase.Cancelled, job.Phase);
        var audit = await world.Client.Keys.AuditAsync(
            cancellationToken: TestContext.Current.CancellationToken
        );
        Assert.Equal(
            ["federated.cancel", "federated.pause", "federated.resume"],
            audit
                .Items.Where(record =>
                    record is { Actor: "root", Subject: $"federated-job/{Job}" }
                    && record.Action != "federated.submit"
                )
                .Select(record => record.Action)
                .Distinct()
                .Order()
        );
        Assert.Empty(tab.Sins);
    }

    [Fact]
    public async Task Jobs_are_listed_by_phase()
    {
        var job = await FederatedJobs.EndedAsync(world);
        await using var tab = await browser.OpenAsync(world.Silo.Url);
        await tab.SignInAsync(ConsoleWorld.Key, "/console");

        await tab
            .Page.GetByRole(AriaRole.Link, new() { Name = "Federated", Exact = true })
            .ClickAsync();
        await tab.Page.GetByRole(AriaRole.Link, new() { Name = "Succeeded" }).ClickAsync();
        var row = tab.Page.Locator("tbody tr", new() { HasText = job });
        await Expect(row).ToContainTextAsync("2 of 2");
        await Expect(row).ToContainTextAsync($"{job}@1");
        await tab.Page.GetByRole(AriaRole.Link, new() { Name = "Failed" }).ClickAsync();
        await Expect(tab.Page.GetByText("No job has the status failed")).ToBeVisibleAsync();
    }

    [Fact]
    public async Task A_viewer_of_other_models_sees_neither_the_job_nor_barred_devices()
    {
        var job = await FederatedJobs.EndedAsync(world);
        var (_, secret) = await world.CreateKeyAsync(
            Contracts.Trust.AccessRole.Reader,
            ConsoleWorld.OtherModel
        );
        await using var tab = await browser.OpenAsync(world.Silo.Url);
        await tab.SignInAsync(secret, "/console/federated");

        await Expect(tab.Page.GetByText("No federated jobs yet")).ToBeVisibleAsync();
        var answer = await tab.Page.GotoAsync($"/console/federated/{job}");
        Assert.Equal(403, answer!.Status);
    }

    private static async Task CommandAsync(IPage page, string name)
    {
        await page.GetByRole(AriaRole.Link, new() { Name = $"{name}…" }).ClickAsync();
        await page.GetByRole(AriaRole.Button, new() { Name = $"{name} the job" }).ClickAsync();
    }
}
