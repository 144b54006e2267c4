using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansMl.Cases.Tests.Documentation;

namespace OrleansMl.Cases.Tests.Flows;

/// <summary>The example's file on a fresh silo, with files that come one after another.</summary>
public sealed class ExampleFlowTests : IAsyncDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("oml-flow-").FullName;
    private string? _url;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask DisposeAsync()
    {
        await CasesSilo.OmlAt(null, "down", "--data", PathOf("data"));
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task The_example_flow_imports_files_serves_a_model_and_promotes_a_better_one()
    {
        File.Copy(
            Path.Combine(DocumentedWorld.Root(), "examples", "flow.yaml"),
            PathOf("flow.yaml")
        );
        Directory.CreateDirectory(PathOf("inbox"));
        Parcels("parcels.csv", rows: 200);
        var up = await CasesSilo.OmlAt(
            "http://127.0.0.1:0",
            "up",
            "--detach",
            "--data",
            PathOf("data"),
            "--grpc-url",
            "http://127.0.0.1:0",
            "--flow",
            PathOf("flow.yaml")
        );
        Assert.Contains("there is no current version to compare with", up.Done().Out);
        using var silo = JsonDocument.Parse(
            await File.ReadAllTextAsync(PathOf("data/silo.json"), Token)
        );
        _url = silo.RootElement.GetProperty("url").GetString();
        // Pause the schedule, so that it cannot take a file from a manual run.
        await DoAsync("flow", "pause", "flow");
        Assert.Contains("train: skipped", await DoAsync("flow", "run", "flow"));

        Parcels("inbox/grams.csv", rows: 2_000, unit: 1_000);
        Parcels("inbox/more.csv", rows: 8_000);
        Assert.Matches(
            "check: rejected.*'weight_kg'",
            (await Oml("flow", "run", "flow")).Ended(1).Out
        );

        Assert.Contains("no new files", await DoAsync("flow", "run", "flow"));

        // The valid file was blocked along with the invalid one, and must not be lost with it.
        File.Delete(PathOf("inbox/grams.csv"));
        Assert.Matches(
            "champion: succeeded.*it is not clearly worse than parcels-late@1.*carrier = Kite.*step 3 of 3.*0 requests",
            await DoAsync("flow", "run", "flow")
        );

        await A_cancelled_promotion_ends_its_canary_and_the_next_begins_again();
        await Rows_between_two_runs_are_checked_and_a_person_has_the_last_word();
        await A_resumed_run_does_the_work_again_that_failed();
        await The_flow_of_a_run_lets_no_worse_version_answer();
        await A_triggered_run_reuses_the_model_of_a_manual_run();
        await The_check_warns_about_unknown_results_and_trigger_sources();
    }

    private async Task A_cancelled_promotion_ends_its_canary_and_the_next_begins_again()
    {
        var ask = Write("back.yaml", "{ model: parcels-late@1, if: any, canary: { hold: 1h } }");
        using var http = new HttpClient { BaseAddress = new Uri(_url!) };
        for (var i = 0; i < 2; i++)
        {
            var id = (await Oml("task", "create", "promote", ask, "--json"))
                .Done()
                .Json.GetProperty("id")
                .GetString()!;
            var shown = "";
            while (!shown.Contains("no requests; if none arrive by", StringComparison.Ordinal))
                Assert.DoesNotMatch("succeeded|failed", shown = await DoAsync("task", "show", id));
            Assert.Equal("running", await PhaseAsync());
            await DoAsync("task", "cancel", id);
            await Oml("task", "watch", id);
            Assert.Equal("rolledBack", await PhaseAsync());
        }

        async Task<string?> PhaseAsync() =>
            (string?)
                JsonNode
                    .Parse(
                        await http.GetStringAsync(
                            new Uri("api/v1/models/parcels-late/traffic", UriKind.Relative),
                            Token
                        )
                    )!["canary"]
                    ?["phase"];
    }

    private async Task Rows_between_two_runs_are_checked_and_a_person_has_the_last_word()
    {
        await DoAsync("dataset", "append", "parcels", Parcels("wrong.csv", rows: 301, unit: 1_000));
        await DoAsync("dataset", "append", "parcels", Parcels("right.csv", rows: 302));
        Assert.Contains("check: rejected", (await Oml("flow", "run", "flow")).Ended(1).Out);
        Assert.Contains("parcels@3", await DoAsync("dataset", "validate", "parcels"));

        Assert.Contains(
            "The rows of parcels@4 remain excluded",
            await DoAsync("dataset", "unblock", "parcels@5", "--reason", "they are correct")
        );
        Assert.Contains("check: succeeded", await DoAsync("flow", "run", "flow"));
    }

    private async Task A_resumed_run_does_the_work_again_that_failed()
    {
        await DoAsync(
            "flow",
            "create",
            "late",
            Write(
                "late.yaml",
                "steps: { files: { do: import, with: { dataset: late, files: [late.csv] } } }"
            )
        );
        Write("late.csv", "");
        var run = (await Oml("flow", "run", "late", "--json"))
            .Ended(1)
            .Json.GetProperty("id")
            .GetString()!;

        Parcels("late.csv", rows: 50);
        await DoAsync("task", "resume", run);
        await DoAsync("task", "watch", run);
    }

    private async Task The_flow_of_a_run_lets_no_worse_version_answer()
    {
        await DoAsync("dataset", "import", "proved", Parcels("proved.csv", rows: 2_000));
        var config = Write(
            "proved.yaml",
            "{ model: proved, dataset: proved, input_features: all, output_features: [{ name: late, type: binary }], model_type: trees, trees: { num_iterations: 50 } }"
        );
        await DoAsync("train", config, "--run-id", "proved-1", "--follow");
        await DoAsync("flow", "from-run", "proved", "proved-1");

        Assert.Contains(
            "proved@2 does not beat proved@1",
            await DoAsync("flow", "run", "proved", "--parameter", "num_iterations=1")
        );
        var model = (await Oml("model", "show", "proved", "--json")).Done().Json;
        Assert.Equal(1, model.GetProperty("aliases").GetProperty("champion").GetInt32());
    }

    private async Task A_triggered_run_reuses_the_model_of_a_manual_run()
    {
        await DoAsync("flow", "run", "proved");
        var before = await LatestAsync();

        await DoAsync("flow", "backfill", "proved", "--dataset", "proved", "--versions", "1-1");

        Assert.Equal(before, await LatestAsync());

        async Task<int> LatestAsync() =>
            (await Oml("model", "show", "proved", "--json"))
                .Done()
                .Json.GetProperty("latestVersion")
                .GetInt32();
    }

    private async Task The_check_warns_about_unknown_results_and_trigger_sources()
    {
        var flow = Write(
            "typos.yaml",
            """
            triggers: [{ dataset: parcels }, { dataset: parcles }]
            steps:
              first: { do: validate, with: { dataset: parcels } }
              second: { do: validate, with: { dataset: "${first.datset}", mark: "${first.is_blocked}" } }
            """
        );

        var check = (await Oml("flow", "check", flow, "--json")).Done().Json;

        Assert.Equal(
            [
                "triggers: dataset 'parcles' does not exist yet, so it cannot trigger the flow.",
                "steps.second: step 'first' has no result 'datset'; did you mean 'dataset'?",
            ],
            check.GetProperty("warnings").EnumerateArray().Select(warning => warning.GetString())
        );
        Assert.DoesNotContain("has no result", await DoAsync("flow", "check", PathOf("flow.yaml")));
    }

    private Task<OmlRun> Oml(params string[] args) => CasesSilo.OmlAt(_url, args);

    private async Task<string> DoAsync(params string[] args) => (await Oml(args)).Done().Out;

    private string PathOf(string name) => Path.Combine(_folder, name);

    private string Write(string name, string text)
    {
        File.WriteAllText(PathOf(name), text);
        // An import waits for a file that was just written to.
        File.SetLastWriteTimeUtc(PathOf(name), DateTime.UnixEpoch);
        return PathOf(name);
    }

    private string Parcels(string name, int rows, int unit = 1)
    {
        var random = new Random(rows);
        var lines = Enumerable
            .Range(0, rows)
            .Select(_ =>
            {
                var (weight, distance, express) = (
                    random.NextDouble() * 10,
                    random.Next(900),
                    random.Next(2) == 0
                );
                var late = distance + (weight * 60) + random.Next(100) > (express ? 1_000 : 600);
                return string.Create(
                    CultureInfo.InvariantCulture,
                    $"{weight * unit:0.00},{distance},{express},{(distance % 2 == 0 ? "Kite" : "Rapid")},{late}"
                );
            });
        return Write(
            name,
            string.Join('\n', lines.Prepend("weight_kg,distance_km,express,carrier,late"))
        );
    }
}
