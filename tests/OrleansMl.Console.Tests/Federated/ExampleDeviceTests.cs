using System.Text.Json;
using Microsoft.Playwright;
using OrleansMl.Console.Tests.Operations;
using OrleansMl.Contracts.Federated;
using static Microsoft.Playwright.Assertions;

namespace OrleansMl.Console.Tests.Federated;

/// <summary>The browser example takes part in the jobs of a silo.</summary>
public sealed class ExampleDeviceTests(ConsoleWorld world, Browser browser) : IDisposable
{
    private const int Rounds = 3;

    // In Debian's package.
    private const string Python = "/usr/bin/python3";

    private readonly string _folder = Directory.CreateTempSubdirectory("oml-devices-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("browser-devices", 1)]
    [InlineData("browser-groups", 2)]
    public async Task Browsers_complete_a_federated_job(string job, int clusters)
    {
        await using var pages = await ServeAsync();
        var address = await AddressAsync(pages);
        await FederatedJobs.SubmitAsync(world, job, Rounds, clusters);
        var enrolment = await FederatedJobs.EnrolAsync(world);
        var tabs = new List<ConsoleTab>();
        try
        {
            foreach (var examples in await DealAsync(clusters))
            {
                // One tab per device, since browser storage holds a single device.
                var tab = await browser.OpenAsync(address);
                tabs.Add(tab);
                await tab.Page.GotoAsync("/");
                await tab
                    .Page.GetByLabel("Cluster", new() { Exact = true })
                    .FillAsync(world.Silo.Url);
                await tab.Page.GetByLabel("Job").FillAsync(job);
                await tab.Page.GetByLabel("Enrolment token").FillAsync(enrolment);
                await tab.Page.GetByLabel("Examples").SetInputFilesAsync(examples);
                await tab
                    .Page.GetByRole(AriaRole.Button, new() { Name = "Take part" })
                    .ClickAsync();
            }
            foreach (var tab in tabs)
                await Expect(tab.Page.GetByRole(AriaRole.Listitem))
                    .ToHaveTextAsync(
                        Enumerable.Range(1, Rounds).Select(round => $"Round {round}: accepted.")
                    );
            foreach (var tab in tabs)
                await Expect(tab.Page.Locator("#prediction")).ToContainTextAsync("\"side\":");
        }
        finally
        {
            foreach (var tab in tabs)
                await tab.DisposeAsync();
        }
        await AssertTrainedAsync(job, clusters);
    }

    /// <summary>Asserts that every round had all devices and that the model improved after the first.</summary>
    private async Task AssertTrainedAsync(string job, int clusters)
    {
        var ended = await FederatedJobs.EndAsync(world, job);
        Assert.True(ended.Phase == FederatedJobPhase.Succeeded, ended.Error);
        var rounds = await world.Client.Federated.GetRoundsAsync(
            job,
            cancellationToken: TestContext.Current.CancellationToken
        );
        Assert.All(rounds, round => Assert.Equal(FederatedJobs.Devices, round.Accepted));
        Assert.Equal(Rounds, rounds.Count);
        Assert.True(Loss(rounds[^1]) < Loss(rounds[0]), string.Join(", ", rounds.Select(Loss)));
        Assert.InRange(Accuracy(rounds[^1]), 0.8, 1);
        if (clusters == 1)
            return;
        // A single model could only reach 50% accuracy.
        var told = rounds[^1].Result!.DeviceMetrics;
        Assert.InRange(told["accuracy"], 0.8, 1);
        Assert.Equal((0.5, 0.5), (told["cluster_0_share"], told["cluster_1_share"]));
        Assert.Equal(clusters, rounds[^1].Versions.Count);
    }

    // The loss of the round's initial weights on the devices' examples.
    private static double Loss(RoundRecord round) => round.Result!.DeviceMetrics["loss"];

    private static double Accuracy(RoundRecord round) =>
        Assert.Single(round.Result!.Evaluations).Metrics["accuracy"];

    /// <summary>Partitions the examples into one file per device. With several models, the devices label the classes differently.</summary>
    private async Task<IReadOnlyList<string>> DealAsync(int clusters)
    {
        var rows = ConsoleWorld.Rows().Split('\n', StringSplitOptions.RemoveEmptyEntries)[1..];
        var files = new List<string>();
        foreach (var part in rows.Chunk(rows.Length / FederatedJobs.Devices))
        {
            var swapped = clusters > 1 && files.Count % 2 == 1;
            var examples = part.Select(row => row.Split(','))
                .Select(cells => new
                {
                    x = cells[0],
                    y = cells[1],
                    side = (cells[2] == "upper") != swapped ? "upper" : "lower",
                });
            files.Add(Path.Combine(_folder, $"examples-{files.Count}.json"));
            await File.WriteAllTextAsync(
                files[^1],
                JsonSerializer.Serialize(examples),
                TestContext.Current.CancellationToken
            );
        }
        return files;
    }

    /// <summary>Builds the browser's device and serves its page.</summary>
    private static async Task<OtherProgram> ServeAsync()
    {
        await using var build = OtherProgram.Start(
            Path.Combine(OtherProgram.Root, "scripts", "browser-device")
        );
        var (code, folder, error) = await build.EndAsync();
        // The compiler is unavailable without the npm registry.
        Assert.SkipWhen(code == 3, error);
        Assert.True(code == 0, error);
        return OtherProgram.Start(
            Python,
            "-u",
            "-m",
            "http.server",
            "0",
            "--bind",
            "127.0.0.1",
            "--directory",
            folder
        );
    }

    private static async Task<string> AddressAsync(OtherProgram pages)
    {
        // Serving HTTP on 127.0.0.1 port 40123 (http://127.0.0.1:40123/) ...
        var line = await pages.Output.ReadLineAsync(TestContext.Current.CancellationToken);
        return line!.Split('(', ')')[1].TrimEnd('/');
    }
}
