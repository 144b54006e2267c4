using System.Globalization;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Cluster.Tests.Operations;

/// <summary>
/// Soaks three silos with requests, watchers, console pages and faults. <c>scripts/soak disturbances</c> runs it for an hour;
/// <see cref="ClusterFixture"/> measures their idle cost afterwards.
/// </summary>
[Trait("category", "cluster")]
public sealed class DisturbanceSoakTests(ClusterFixture cluster, ITestOutputHelper output)
{
    private static readonly string[] Silos = ["silo-1", "silo-2", "silo-3"];

    [Fact(Explicit = true)]
    public async Task No_call_fails_during_silo_kills_database_outages_and_console_use()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        var minutes = Number("OML_SOAK_MINUTES", 2);
        var random = new Random(Number("OML_TEST_SEED", 20_260_101));
        await PrepareAsync(cancellationToken);
        var started = TimeProvider.System.GetTimestamp();
        var disturbances = 0;
        await using var calls = CallStream.Predict(cluster.Client, version: null);
        await using (var tabs = await ConsoleTabs.StartAsync(cancellationToken))
        {
            using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            var looking = LookAsync(tabs, new Random(random.Next()), stop.Token);
            for (
                ;
                TimeProvider.System.GetElapsedTime(started).TotalMinutes < minutes;
                disturbances++
            )
            {
                // Close the run's page while it trains.
                var run = await cluster.SubmitLongAsync($"disturbed-{disturbances}");
                await tabs.LookAsync(
                    new Uri(cluster.Script.Url(Silos[random.Next(3)]), $"console/runs/{run}"),
                    TimeSpan.FromSeconds(10),
                    cancellationToken
                );
                await DisturbAsync(disturbances, Silos[random.Next(3)], cancellationToken);
                await cluster.Client.Runs.CancelAsync(run, cancellationToken);
                await Task.Delay(
                    TimeSpan.FromSeconds(random.Next(10, 30)),
                    TimeProvider.System,
                    cancellationToken
                );
            }
            await stop.CancelAsync();
            await looking;
        }
        await cluster.Client.Schedules.DeleteAsync("often", cancellationToken);

        output.WriteLine(
            string.Create(
                CultureInfo.InvariantCulture,
                $"{TimeProvider.System.GetElapsedTime(started).TotalMinutes:F1} minutes, {disturbances} disturbances, {calls.Answers} answers, {calls.Errors.Count} errors, the longest gap {calls.LongestGap.TotalSeconds:F1} s"
            )
        );
        Assert.True(
            calls.Errors.Count == 0,
            $"{calls.Errors.Count} errors, the first: {calls.Errors.FirstOrDefault()}"
        );
    }

    private async Task DisturbAsync(int number, string silo, CancellationToken cancellationToken)
    {
        if (number % 3 == 2)
        {
            await cluster.Script.RunAsync("database", "stop");
            await Task.Delay(TimeSpan.FromSeconds(10), TimeProvider.System, cancellationToken);
            await cluster.Script.RunAsync("database", "start");
            return;
        }
        await cluster.Script.RunAsync(number % 3 == 0 ? "kill" : "drain", silo);
        await cluster.Script.RunAsync("start", silo);
    }

    // Two versions that share the calls, alerts that are raised in every window, and a job every two minutes.
    private async Task PrepareAsync(CancellationToken cancellationToken)
    {
        await cluster.WatchAsync(await cluster.SubmitAsync("second-version"), run =>
            run.Phase == TrainingRunPhase.Succeeded
        );
        await cluster.Client.Models.SetServingAsync(
            ClusterFixture.Model,
            new ServingPolicy
            {
                Traffic = new TrafficPolicy
                {
                    Split =
                    [
                        new TrafficShare { Version = "1", Weight = 1 },
                        new TrafficShare { Version = "2", Weight = 1 },
                    ],
                },
                Watch = new WatchPolicy
                {
                    WindowSeconds = 60,
                    Alerts =
                    [
                        new AlertRule
                        {
                            Name = "moved",
                            Measure = WatchMeasure.Psi,
                            Above = 0.1,
                            MinimumSamples = 10,
                        },
                    ],
                },
            },
            cancellationToken: cancellationToken
        );
        await cluster.Client.Schedules.SetAsync(
            "often",
            $$"""
            cron: "*/2 * * * *"
            batch:
              model: {{ClusterFixture.Model}}@latest
              dataset: {{ClusterFixture.Dataset}}@latest
              split: test
              output: scored
            """,
            cancellationToken: cancellationToken
        );
    }

    private async Task LookAsync(ConsoleTabs tabs, Random random, CancellationToken stop)
    {
        string[] pages = ["console", $"console/models/{ClusterFixture.Model}", "console/runs"];
        try
        {
            while (true)
                await tabs.LookAsync(
                    new Uri(cluster.Script.Url(Silos[random.Next(3)]), pages[random.Next(3)]),
                    TimeSpan.FromSeconds(1 + (8 * random.NextDouble())),
                    stop
                );
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // Stopped by the test.
            return;
        }
    }

    private static int Number(string variable, int otherwise) =>
        Environment.GetEnvironmentVariable(variable) is { Length: > 0 } text
            ? int.Parse(text, CultureInfo.InvariantCulture)
            : otherwise;
}
