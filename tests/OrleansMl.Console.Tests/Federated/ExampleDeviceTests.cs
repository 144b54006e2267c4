using Microsoft.Playwright;
using OrleansMl.Console.Tests.Operations;
using OrleansMl.Contracts.Federated;
using static Microsoft.Playwright.Assertions;

namespace OrleansMl.Console.Tests.Federated;

/// <summary>The devices in examples/, written by docs/reference/device-protocol.md, take part in jobs of a whole silo.</summary>
public sealed class ExampleDeviceTests(ConsoleWorld world, Browser browser) : IDisposable
{
    private const int Rounds = 3;

    // In Debian's package.
    private const string Python = "/usr/bin/python3";

    private readonly string _folder = Directory.CreateTempSubdirectory("oml-devices-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("python-devices", 1)]
    [InlineData("python-groups", 2)]
    public async Task Devices_in_python_carry_a_job_to_its_end(string job, int clusters)
    {
        await FederatedJobs.SubmitAsync(world, job, Rounds, clusters);
        var enrolment = await FederatedJobs.EnrolAsync(world);
        var devices = new List<OtherProgram>();
        try
        {
            foreach (var examples in await DealAsync(clusters))
                devices.Add(
                    OtherProgram.Start(
                        Python,
                        "examples/federated-python/device.py",
                        world.Silo.Url,
                        examples,
                        "--job",
                        job,
                        "--rounds",
                        $"{Rounds}",
                        "--secret",
                        $"{examples}.secret",
                        "--enrolment",
                        enrolment
                    )
                );
            foreach (var device in devices)
            {
                var (code, output, error) = await device.EndAsync();
                Assert.True(code == 0, error);
                Assert.Equal(
                    Enumerable
                        .Range(1, Rounds)
                        .Select(round => $"round {round}: the update counts"),
                    output.Split('\n')
                );
            }
        }
        finally
        {
            foreach (var device in devices)
                await device.DisposeAsync();
        }
        await AssertLearntAsync(job, clusters);
    }

    [Theory]
    [InlineData("browser-devices", 1)]
    [InlineData("browser-groups", 2)]
    public async Task Browsers_carry_a_job_to_its_end(string job, int clusters)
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
                // A device each: what a browser keeps, it keeps for one.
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
                        Enumerable
                            .Range(1, Rounds)
                            .Select(round => $"Round {round}: the update counts.")
                    );
        }
        finally
        {
            foreach (var tab in tabs)
                await tab.DisposeAsync();
        }
        await AssertLearntAsync(job, clusters);
    }

    [Fact]
    public async Task A_browser_s_update_goes_on_where_it_broke_off()
    {
        const string Job = "broken-upload";
        await using var pages = await ServeAsync();
        await FederatedJobs.SubmitAsync(world, Job, rounds: 1);
        await using var tab = await browser.OpenAsync(await AddressAsync(pages));
        await tab.Page.GotoAsync("/");
        var sent = new List<string>();
        await tab.Page.RouteAsync(
            "**/update?sha256=*",
            async route =>
            {
                sent.Add(
                    await route.Request.HeaderValueAsync("content-range") ?? route.Request.Method
                );
                if (sent.Count == 2)
                    await route.AbortAsync("connectionreset");
                else
                    await route.ContinueAsync();
            }
        );

        var round = await tab.Page.EvaluateAsync<int>(
            """
            async ([url, job, enrolment]) => {
                const { Device } = await import("/protocol.js");
                const { readTensors, writeTensors } = await import("/safetensors.js");
                const device = new Device(url, Device.newSecret(), {}, enrolment);
                const task = await device.checkIn(job);
                const change = readTensors(await device.weights(task));
                return device.sendUpdate(task, writeTensors(change, { examples: "1", steps: "1" }), 200);
            }
            """,
            new[] { world.Silo.Url, Job, await FederatedJobs.EnrolAsync(world) }
        );

        Assert.Equal(1, round);
        Assert.StartsWith("bytes 0-199/", sent[0], StringComparison.Ordinal);
        Assert.StartsWith("bytes 200-399/", sent[1], StringComparison.Ordinal);
        Assert.Equal("HEAD", sent[2]);
        Assert.Equal(sent[1], sent[3]);
        await world.Client.Federated.CancelAsync(Job, TestContext.Current.CancellationToken);
    }

    /// <summary>Every round had all its devices, and the model knows their examples better than after the first.</summary>
    private async Task AssertLearntAsync(string job, int clusters)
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
        // One model could name half of what both know.
        var told = rounds[^1].Result!.DeviceMetrics;
        Assert.InRange(told["accuracy"], 0.8, 1);
        Assert.Equal((0.5, 0.5), (told["cluster_0_share"], told["cluster_1_share"]));
        Assert.Equal(clusters, rounds[^1].Versions.Count);
    }

    // Of the weights that the round began with, on the devices' own examples.
    private static double Loss(RoundRecord round) => round.Result!.DeviceMetrics["loss"];

    private static double Accuracy(RoundRecord round) =>
        Assert.Single(round.Result!.Evaluations).Metrics["accuracy"];

    /// <summary>Deals the examples to as many files as a round has devices. Where there are several models, each device has its own names for the classes.</summary>
    private async Task<IReadOnlyList<string>> DealAsync(int clusters)
    {
        var rows = ConsoleWorld
            .Rows()
            .Replace("lower", "0", StringComparison.Ordinal)
            .Replace("upper", "1", StringComparison.Ordinal)
            .Split('\n', StringSplitOptions.RemoveEmptyEntries)[1..];
        var files = new List<string>();
        foreach (var part in rows.Chunk(rows.Length / FederatedJobs.Devices))
        {
            var swapped = clusters > 1 && files.Count % 2 == 1;
            files.Add(Path.Combine(_folder, $"examples-{files.Count}.csv"));
            await File.WriteAllLinesAsync(
                files[^1],
                swapped ? part.Select(row => row[..^1] + (row[^1] == '0' ? '1' : '0')) : part,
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
        // Without npm's registry there is no compiler to ask.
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

    /// <summary>Where the pages are served.</summary>
    private static async Task<string> AddressAsync(OtherProgram pages)
    {
        // Serving HTTP on 127.0.0.1 port 40123 (http://127.0.0.1:40123/) ...
        var line = await pages.Output.ReadLineAsync(TestContext.Current.CancellationToken);
        return line!.Split('(', ')')[1].TrimEnd('/');
    }
}
