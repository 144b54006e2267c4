using System.Globalization;
using System.Text;
using System.Text.Json;
using OrleansMl.Cluster.Tests.Operations;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Flows;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Schedules;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Cluster.Tests.Flows;

/// <summary>Each trigger starts exactly one flow run while silos are killed. <c>scripts/soak flows</c> runs for an hour of wall-clock time.</summary>
[Trait("category", "cluster")]
public sealed class KilledFlowsTests(ClusterFixture cluster, ITestOutputHelper output)
{
    private const string Steps = """
        steps:
          check: { do: validate, with: { dataset: orders } }
          train:
            do: train
            after: [check]
            with:
              model: orders
              dataset: orders
              input_features: all
              output_features: [{ name: late, type: binary }]
              model_type: trees
          champion:
            do: promote
            with: { model: "${train.version}", if: better, slices: { far: "distance > 500" } }
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Data_that_arrives_while_silos_die_is_trained_on_once()
    {
        var client = cluster.Client;
        await ImportAsync("orders-trial", 0, isBroken: false, append: false);
        await client.Flows.SetAsync(
            "trial",
            "triggers: [{ dataset: orders-trial }]\n"
                + Steps.Replace("orders", "orders-trial", StringComparison.Ordinal),
            cancellationToken: Token
        );
        for (var round = 1; round <= 2; round++)
        {
            await ImportAsync("orders-trial", round, isBroken: false, append: true);
            await cluster.Script.RunAsync("kill", $"silo-{round}");
            await cluster.Script.RunAsync("scale", "3");
        }
        FlowSnapshot flow;
        do
        {
            await Task.Delay(TimeSpan.FromSeconds(1), TimeProvider.System, Token);
            flow = await client.Flows.GetAsync("trial", Token);
        } while (
            flow.Firings.All(firing => firing.Cause != "data/orders-trial@3")
            || flow.Pending is not null
        );
        var runs = flow.Firings.Where(firing => firing.Outcome is FiringOutcome.Started).ToList();
        foreach (var run in runs)
            await EndAsync(run.Job!);

        Assert.Equal(runs.Count, runs.Select(run => run.Cause).Distinct().Count());
        Assert.Equal("data/orders-trial@3", runs[0].Cause);
    }

    // Takes an hour; run by scripts/soak flows.
    [Fact(Explicit = true)]
    public async Task Each_minute_has_one_run_despite_killed_silos()
    {
        var minutes = Number("OML_SOAK_MINUTES", 60);
        var seed = Number("OML_TEST_SEED", 20_260_101);
        output.WriteLine($"OML_TEST_SEED={seed}");
        var random = new Random(seed);
        var client = cluster.Client;
        var first = await ImportAsync("orders", 0, isBroken: false, append: false);
        await client.Datasets.ExpectAsync(
            "orders",
            await client.Datasets.DescribeAsync("orders", cancellationToken: Token),
            Token
        );
        var flow = await client.Flows.SetAsync(
            "minutely",
            "schedule: { cron: \"* * * * *\" }\n" + Steps,
            cancellationToken: Token
        );
        var begin = flow.Next[0];
        var end = begin.AddMinutes(minutes);
        var (kills, rejected, let) = (0, 0, 0);
        for (var minute = 1; TimeProvider.System.GetUtcNow() < end; minute++)
        {
            var isBroken = minute % 5 == 0;
            var made = await ImportAsync("orders", minute, isBroken, append: true);
            if (made.Anomalies.Any(anomaly => anomaly.Blocks))
            {
                rejected++;
                Assert.True(isBroken, made.Anomalies[0].Text);
                Assert.Contains(made.Anomalies, anomaly => anomaly.Column == "weight");
            }
            else
            {
                let++;
                Assert.False(isBroken, $"{made.Id}");
            }
            await Task.Delay(TimeSpan.FromSeconds(random.Next(5, 25)), TimeProvider.System, Token);
            await cluster.Script.RunAsync("kill", $"silo-{random.Next(1, 4)}");
            kills++;
            await cluster.Script.RunAsync("scale", "3");
            await Task.Delay(TimeSpan.FromSeconds(random.Next(5, 25)), TimeProvider.System, Token);
        }
        await client.Flows.PauseAsync("minutely", Token);
        // An earlier trigger may still be pending.
        while ((flow = await client.Flows.GetAsync("minutely", Token)).Pending is not null)
            await Task.Delay(TimeSpan.FromSeconds(1), TimeProvider.System, Token);

        var due = flow.Firings.Where(firing => firing.Due >= begin && firing.Due < end).ToList();
        var expected = Enumerable.Range(0, minutes).Select(i => begin.AddMinutes(i));
        var (seconds, failed) = (new List<double>(), new List<string>());
        foreach (var firing in due)
        {
            var run = await EndAsync(firing.Job!);
            if (run.Phase is not WorkPhase.Succeeded)
                failed.Add($"{firing.Due:HH:mm}: {run.Error}");
            seconds.Add((run.SubmittedAt - firing.Due).TotalSeconds);
        }
        var history = await client.Models.GetAsync("orders", Token);
        output.WriteLine(
            $"{minutes} minutes, {kills} silos killed: {due.Count} runs, {failed.Count} failed, begun {seconds.Average():0} s after their time on average, {seconds.Max():0} s at most; "
                + $"{let} parts of data let in, {rejected} refused; {history.LatestVersion} versions, champion moved {history.History.Count} times, to {string.Join(", ", history.History.Select(change => change.To))}"
        );
        Assert.Equal(expected, due.Select(firing => firing.Due).Order());
        Assert.All(due, firing => Assert.Equal(FiringOutcome.Started, firing.Outcome));
        Assert.Empty(failed);
        // Only a successful promotion moves the alias; the first version has no champion to beat.
        foreach (var change in history.History.Where(change => change.To != 1))
        {
            var promotion = await client.Work.GetAsync(change.By["work/".Length..], Token);
            var decided = JsonSerializer.Deserialize<PromotedVersion>(
                promotion.Result!,
                ContractsJson.Options
            )!;
            Assert.True(decided.IsPromoted, decided.Reason);
            Assert.Equal(
                (change.To, change.From),
                (decided.Model.Version, decided.Comparison!.Against?.Version)
            );
            Assert.True(decided.Comparison.Slices[0].IsBetter, decided.Reason);
            Assert.DoesNotContain(decided.Comparison.Slices, slice => slice.IsWorse);
        }
        // No step ran twice: each version was trained on different data.
        HashSet<DatasetVersionId?> trained = [];
        for (var version = 1; version <= history.LatestVersion; version++)
            Assert.True(
                trained.Add(
                    (await client.Models.GetVersionAsync("orders", $"{version}", Token))
                        .Lineage
                        .Dataset
                ),
                $"orders@{version}"
            );
        Assert.Equal(1, first.Id.Version);
    }

    private async Task<WorkSnapshot> EndAsync(string run)
    {
        WorkSnapshot? work = null;
        await foreach (var seen in cluster.Client.Work.WatchAsync(run, Token))
            work = seen;
        return work!;
    }

    private async Task<DatasetManifest> ImportAsync(
        string dataset,
        int part,
        bool isBroken,
        bool append
    )
    {
        var random = new Random(part);
        var text = new StringBuilder("weight,distance,late\n");
        for (var i = 0; i < 300; i++)
        {
            var (weight, distance) = (random.NextDouble() * 20, random.Next(10, 1_000));
            var late = distance + (random.NextDouble() * 400) > 800;
            // Broken data has its weights in grams.
            text.Append(
                CultureInfo.InvariantCulture,
                $"{weight * (isBroken ? 1_000 : 1):0.00},{distance},{(late ? "yes" : "no")}\n"
            );
        }
        var file = Path.Combine(Path.GetTempPath(), $"{dataset}-{Guid.NewGuid():N}.csv");
        await File.WriteAllTextAsync(file, text.ToString(), Token);
        try
        {
            return await cluster.Client.Datasets.ImportAsync(
                dataset,
                [file],
                new DatasetImportOptions { Append = append },
                cancellationToken: Token
            );
        }
        finally
        {
            File.Delete(file);
        }
    }

    private static int Number(string name, int otherwise) =>
        int.TryParse(Environment.GetEnvironmentVariable(name), out var number) ? number : otherwise;
}
