using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Flows;
using OrleansMl.Contracts.Work;
using OrleansMl.Silo.Tests.Serving;

namespace OrleansMl.Silo.Tests.Flows;

/// <summary>Which data a step reads in a repeated run and in a backfill.</summary>
[Collection(nameof(ParcelsSilo))]
public sealed class StepDataTests(ParcelsSilo silo)
{
    private const string Hourly = "schedule: { cron: '0 * * * *' }";

    private readonly HashSet<string> _datasets = [];
    private int _seed;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("read-again", "", 25)]
    [InlineData("read-once", "cache: true,", 10)]
    public async Task Code_is_cached_only_on_request(string name, string option, int rows)
    {
        Assert.SkipUnless(File.Exists("/usr/bin/python3"), "needs the system's Python");
        var source = JsonSerializer.Serialize(
            $$"""
            import json, os, urllib.request
            dataset = json.load(urllib.request.urlopen(os.environ["OML_URL"] + "/api/v1/datasets/{{name}}"))
            json.dump({"rows": dataset["latest"]["rows"]}, open(os.environ["OML_RESULTS_FILE"], "w"))
            """
        );
        await SetAsync(
            name,
            $"steps: {{ count: {{ do: script, {option} with: {{ entry: a.py, source: {source} }} }} }}"
        );
        await AppendAsync(name, 10);
        await RunAsync(name);
        await AppendAsync(name, 15);

        var step = Assert.Single((await RunAsync(name)).Steps);

        Assert.Equal(
            rows,
            step.Result!.Value.GetProperty("results").GetProperty("rows").GetInt32()
        );
    }

    [Fact]
    public async Task Scores_are_reused_unless_their_features_depend_on_the_current_time()
    {
        await silo.ImportAsync(
            "visits",
            ["shop,at", "north,2025-01-01", "south,2025-01-01", "south,2025-01-02"]
        );
        await silo.Client.Features.SaveAsync(
            "visits",
            "{ dataset: visits, keys: [shop], time: at, features: [{ name: recent, aggregation: count, window: 30d }] }",
            Token
        );
        await silo.ImportAsync(
            "dated",
            [
                "shop,day,sold",
                .. Enumerable
                    .Range(0, 200)
                    .Select(n => $"{(n % 2 == 0 ? "north" : "south")},2025-01-{10 + (n % 9)},{n}"),
            ]
        );
        await silo.ImportAsync("undated", ["shop", "north", "south"]);
        await SetAsync(
            "rescored",
            """
            steps:
              fit:
                do: train
                with:
                  { model: sold, dataset: dated, time: day, features: [visits],
                    input_features: [{ name: recent, type: number }], output_features: [{ name: sold, type: number }] }
              dated: { do: score, with: { model: "${fit.version}", dataset: dated, output: dated-scores } }
              undated: { do: score, with: { model: "${fit.version}", dataset: undated, output: undated-scores } }
            """
        );
        await RunAsync("rescored");

        var run = await RunAsync("rescored");

        Assert.Equal([true, true, false], run.Steps.Select(step => step.IsCached));
    }

    [Fact]
    public async Task A_backfill_trains_on_the_data_of_each_time()
    {
        var first = await AppendAndWaitAsync("grown", 200);
        await AppendAndWaitAsync("grown", 100);
        await AppendAsync("grown", 100);
        var training = ParcelsSilo.ParcelTask.Replace("parcels", "grown", StringComparison.Ordinal);
        await SetAsync(
            "grown",
            $"{Hourly}\nsteps: {{ fit: {{ do: train, with: {{ model: grown, {training} }} }} }}"
        );

        var runs = await BackfillAsync("grown", new() { From = first });

        Assert.Equal(["grown@1", "grown@2"], runs.Select(run => ResultOf(run, "dataset")));
    }

    [Fact]
    public async Task A_backfill_of_versions_pins_the_dataset_by_name_and_later_steps_read_what_it_wrote()
    {
        await silo.TrainParcelsAsync();
        await AppendAsync("chained", 20);
        await AppendAsync("chained", 10);
        await SetAsync(
            "chained",
            """
            steps:
              first: { do: score, with: { model: late, dataset: chained@latest, keep: [km, grams], prefix: a_, output: chained-a } }
              second: { do: score, after: [first], with: { model: late, dataset: chained-a, output: chained-b } }
            """
        );

        var runs = await BackfillAsync("chained", new() { Dataset = "chained" });

        Assert.Equal(["20", "30"], runs.Select(run => ResultOf(run, "rows")));
    }

    [Fact]
    public async Task A_backfill_leaves_out_the_rows_that_its_own_import_fetches_today()
    {
        await silo.TrainParcelsAsync();
        var from = await AppendAndWaitAsync("fetched", 20);
        var file = silo.PathOf("inbox.csv");
        await File.WriteAllLinesAsync(file, ["km,grams,late", "10,500,False"], Token);
        await SetAsync(
            "fetched",
            $$"""
            {{Hourly}}
            steps:
              files: { do: import, with: { dataset: fetched, files: ['{{file}}'], append: true } }
              score: { do: score, with: { model: late, dataset: "${files.dataset}" } }
            """
        );

        var run = Assert.Single(await BackfillAsync("fetched", new() { From = from }));

        Assert.Equal("fetched@2", $"{run.Steps[0].Result!.Value.GetProperty("dataset")}");
        Assert.Equal("20", ResultOf(run, "rows"));
    }

    [Fact]
    public async Task A_backfill_fails_for_times_whose_data_did_not_exist_or_was_deleted()
    {
        await silo.TrainParcelsAsync();
        var before = SkipToNextHour();
        await AppendAndWaitAsync("pruned", 20);
        await AppendAndWaitAsync("pruned", 10);
        await AppendAndWaitAsync("pruned", 10);
        await silo.Client.Deletion.DeleteAsync(
            new(DeletionKinds.Dataset, "pruned@2"),
            cancellationToken: Token
        );
        await SetAsync(
            "pruned",
            $"{Hourly}\nsteps: {{ a: {{ do: score, with: {{ model: late, dataset: pruned }} }} }}"
        );

        var backfill = await silo.Client.Flows.BackfillAsync(
            "pruned",
            new() { From = before },
            Token
        );
        var ended = await silo.Client.Work.WatchAsync(backfill.Id, Token).LastAsync(Token);

        Assert.Contains("3 of 4 runs did not succeed", ended.Error, StringComparison.Ordinal);
        Assert.Contains("needs dataset 'pruned' as it was", ended.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_backfill_continues_a_failed_run_on_the_data_of_its_time()
    {
        await silo.TrainParcelsAsync();
        await silo.Client.Flows.SetAsync(
            "continued",
            """
            triggers: [{ dataset: continued }]
            steps:
              first: { do: score, cache: false, with: { model: late, dataset: continued } }
              second: { do: score, after: [first], with: { model: late@fixed, dataset: continued } }
            """,
            cancellationToken: Token
        );
        await AppendAsync("continued", 20);
        var flow = await ParcelsSilo.UntilAsync(
            () => silo.Client.Flows.GetAsync("continued", Token),
            flow => flow.Run is not null
        );
        var failed = await silo.Client.Work.WatchAsync(flow.Run!, Token).LastAsync(Token);
        await silo.Client.Flows.PauseAsync("continued", Token);
        await AppendAsync("continued", 10);
        await silo.Client.Models.MoveAliasAsync("late", "fixed", 1, cancellationToken: Token);

        var run = Assert.Single(
            await BackfillAsync("continued", new() { Dataset = "continued", LastVersion = 1 })
        );

        Assert.Equal(WorkPhase.Failed, failed.Phase);
        Assert.Equal($"job/{failed.Id}.first", run.Steps[0].ExecutionId);
        Assert.Equal("20", ResultOf(run, "rows"));
    }

    private static string ResultOf(FlowRun run, string field) =>
        $"{run.Steps[^1].Result!.Value.GetProperty(field)}";

    private async Task SetAsync(string flow, string document)
    {
        await silo.Client.Flows.SetAsync(flow, document, cancellationToken: Token);

        // Otherwise the schedule would fire when another test sets the clock forward.
        await silo.Client.Flows.PauseAsync(flow, Token);
    }

    private async Task AppendAsync(string dataset, int rows) =>
        await silo.ImportAsync(
            dataset,
            [
                "km,grams,late",
                .. Parcel
                    .Draw(new Random(++_seed), rows)
                    .Select(parcel => $"{parcel.Km},{parcel.Grams},{parcel.IsLate}"),
            ],
            new() { Append = !_datasets.Add(dataset) }
        );

    private async Task<DateTimeOffset> AppendAndWaitAsync(string dataset, int rows)
    {
        await AppendAsync(dataset, rows);
        return SkipToNextHour();
    }

    private DateTimeOffset SkipToNextHour()
    {
        var now = silo.Clock.GetUtcNow();
        var hour = now.AddTicks(-(now.UtcTicks % TimeSpan.TicksPerHour)).AddHours(1);
        silo.Clock.SkipTo(hour.AddMinutes(1));
        return hour;
    }

    private async Task<FlowRun> RunAsync(string flow) =>
        await GetResultAsync<FlowRun>(
            (await silo.Client.Flows.RunAsync(flow, cancellationToken: Token)).Job!
        );

    private async Task<FlowRun[]> BackfillAsync(string flow, FlowBackfill range)
    {
        var backfill = await silo.Client.Flows.BackfillAsync(flow, range, Token);
        var state = await GetResultAsync<BackfillState>(backfill.Id);
        return await Task.WhenAll(state.Succeeded.Select(GetResultAsync<FlowRun>));
    }

    private async Task<T> GetResultAsync<T>(string task) =>
        (await silo.GetResultAsync(task)).Deserialize<T>(ContractsJson.Options)!;
}
