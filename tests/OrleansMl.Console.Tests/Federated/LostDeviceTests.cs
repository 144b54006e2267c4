using OrleansMl.Console.Tests.Operations;
using OrleansMl.Contracts.Federated;
using static Microsoft.Playwright.Assertions;

namespace OrleansMl.Console.Tests.Federated;

/// <summary>What operators see of devices that got a task and didn't come back.</summary>
public sealed class LostDeviceTests(ConsoleWorld world, Browser browser)
{
    [Fact]
    public async Task A_device_that_downloaded_the_weights_but_sent_no_update_is_shown_on_the_job_page()
    {
        const string Job = "lossy";
        var cancellationToken = TestContext.Current.CancellationToken;
        await world.Client.Federated.SubmitAsync(
            $$"""
            name: {{Job}}
            model: { start: {{ConsoleWorld.Model}}@1, register_as: {{Job}} }
            cohort: { size: 2, quorum: 2, overprovision: 1.5, deadline_seconds: 600 }
            secure: { enabled: false }
            stop: { rounds: 1 }
            """,
            cancellationToken
        );
        var devices = await FederatedJobs.OpenDevicesAsync(world, Job);
        var lost = (await FederatedJobs.OpenDevicesAsync(world, Job))[0];
        await Assert.ThrowsAsync<NotSupportedException>(() =>
            lost.TakePartAsync(
                (_, _) => throw new NotSupportedException("Its battery is empty."),
                cancellationToken
            )
        );

        await FederatedJobs.TakePartAsync(devices);
        await FederatedJobs.EndAsync(world, Job);

        var round = Assert.Single(
            await world.Client.Federated.GetRoundsAsync(Job, cancellationToken: cancellationToken)
        );
        Assert.Equal(
            new Dictionary<string, int>
            {
                [RoundSteps.Task] = 3,
                [RoundSteps.Weights] = 3,
                [RoundSteps.Sent] = 2,
                [RoundSteps.Update] = 2,
            },
            round.Steps
        );
        await using var tab = await browser.OpenAsync(world.Silo.Url);
        await tab.SignInAsync(ConsoleWorld.Key, $"/console/federated/{Job}");
        await Expect(tab.Page.Locator("#steps tbody tr").Nth(2))
            .ToHaveTextAsync("sent an update 2 1", new() { UseInnerText = true });
        await Expect(tab.Page.GetByText("1: 1 before sending")).ToBeVisibleAsync();
        Assert.Empty(tab.Sins);
    }
}
