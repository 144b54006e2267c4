using System.Text.Json;
using OrleansMl.Client.Datasets;
using OrleansMl.Cluster.Tests.Operations;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Search;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Cluster.Tests.Search;

/// <summary>A search whose silos are killed in turn samples the same trials and runs none twice.</summary>
public sealed class KilledSearchTests(ClusterFixture cluster, ITestOutputHelper output)
{
    private const int Trials = 9;

    private static readonly string Ask = $$"""
        dataset: flowers
        targets: [kind]
        trials: {{Trials}}
        parallel: 3
        ensemble: 1
        budget: 10m
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Killed_silos_neither_lose_nor_repeat_a_trial()
    {
        var client = cluster.Client;
        var file = Path.Combine(Path.GetTempPath(), $"flowers-{Guid.NewGuid():N}.csv");
        var random = new Random(11);
        await File.WriteAllLinesAsync(
            file,
            Enumerable
                .Range(0, 240)
                .Select(i =>
                    $"{random.NextDouble() + (i % 3)},{random.NextDouble() * (1 + (i % 2))},{"abc"[i % 3]}"
                )
                .Prepend("length,width,kind"),
            Token
        );
        await client.Datasets.ImportAsync(
            "flowers",
            [file],
            new DatasetImportOptions
            {
                Splits = new SplitPolicy { Validation = 0, Test = 0 },
            },
            cancellationToken: Token
        );
        File.Delete(file);

        var work = await client.Work.SubmitAsync(
            "search",
            Ask,
            "search-flowers",
            cancellationToken: Token
        );
        var kills = 0;
        await foreach (var seen in client.Work.WatchAsync(work.Id, Token))
        {
            work = seen;
            if (
                kills == 2
                || !(seen.Progress?.Done >= 2 * (kills + 1))
                || seen.Phase is not WorkPhase.Running
            )
                continue;
            // The silo that leads the search first, then one of the others.
            var leads = int.Parse(seen.Attempts[^1].Slot.Split('/')[0]["silo-".Length..]);
            var silo = $"silo-{(kills == 0 ? leads : (leads % 3) + 1)}";
            output.WriteLine($"kill {silo} after {seen.Progress?.Done} trials");
            await cluster.Script.RunAsync("kill", silo);
            await cluster.Script.RunAsync("scale", "3");
            kills++;
        }
        Assert.True(work.Phase is WorkPhase.Succeeded, work.Error);
        Assert.Equal(2, kills);

        var state = JsonSerializer.Deserialize<SearchState>(work.Result!, ContractsJson.Options)!;
        Assert.Equal(Trials, state.Trials.Count);
        Assert.All(state.Trials, trial => Assert.True(trial.IsDone || trial.IsPruned, trial.Error));
        var attempts = new List<int>();
        foreach (var trial in state.Trials)
        {
            var done = await client.Work.GetAsync(
                $"{work.Id}.t{trial.Number}.{state.Folds}",
                Token
            );
            attempts.Add(done.Attempt);
        }
        // A trial is begun again only where its silo was killed: at most as many at once as there are slots.
        Assert.InRange(attempts.Sum(), Trials, Trials + 6);

        // An identical search samples the same trials and reuses their results.
        var again = await client.Work.SubmitAsync(
            "search",
            Ask,
            "search-again",
            again: true,
            cancellationToken: Token
        );
        await foreach (var seen in client.Work.WatchAsync(again.Id, Token))
            again = seen;
        var same = JsonSerializer.Deserialize<SearchState>(again.Result!, ContractsJson.Options)!;
        Assert.Equal(
            state.Trials.Select(trial =>
                string.Join(' ', trial.Values.OrderBy(value => value.Key))
            ),
            same.Trials.Select(trial => string.Join(' ', trial.Values.OrderBy(value => value.Key)))
        );
        Assert.Equal(state.Configuration, same.Configuration);
        var found = await client.Work.GetAsync($"{again.Id}.t1.{state.Folds}", Token);
        Assert.Equal($"{work.Id}.t1.{state.Folds}", found.ReusedFromId);
    }
}
