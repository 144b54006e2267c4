using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Flows;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Search;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Cases.Tests.Training;

/// <summary>Searches, flows and online runs fine-tune an imported graph as a plain run does.</summary>
public sealed class ImportedGraphWorkflowTests(CasesSilo silo)
{
    private const string Features =
        "input_features: all, output_features: [{ name: urgent, type: category }]";

    private const string Fit = "trainer: { epochs: 5, optimizer: { learning_rate: 0.05 } }";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_search_fine_tunes_the_version_that_its_alias_meant_at_submission()
    {
        await ImportAsync("graph-search");
        await OmlAsync("model", "alias", "graph-search-base", "base", "1");
        const string Space = """
            lora: { rank: { choices: [1, 4] } },
            start_from: { model: graph-search-base@base, rates: { encoder.0: { choices: [0.5, 1] } } },
            trainer: { epochs: 5, optimizer: { learning_rate: { from: 0.02, to: 0.1, scale: log } } }
            """;
        await OmlAsync(
            "search",
            "create",
            Search(Space),
            "--search-id",
            "graph-search",
            "--detach"
        );

        // No trial could train this version, whose input is another.
        await OmlAsync("model", "import", "graph-search-base", CasesSilo.File("docs/points.onnx"));
        await OmlAsync("model", "alias", "graph-search-base", "base", "2");
        await OmlAsync("task", "watch", "graph-search");

        var work = await OmlAsync("task", "show", "graph-search", "--json");
        var state = Read<SearchState>(work.Json.GetProperty("result"));
        Assert.Equal([null, null, null], state.Trials.Select(trial => trial.Error));
        Assert.Equal(3, state.Trials.DistinctBy(trial => trial.Metrics["log_loss"]).Count());
        Assert.Contains("graph-search-base@1", state.Configuration);
        Assert.True(state.Scores["log_loss"] < state.Baseline["log_loss"]);
        Assert.Equal(
            "graph-search-base@1",
            $"{(await VersionAsync("graph-search", 1)).Lineage.Parent}"
        );

        Assert.Contains("has seen rows", await RejectionAsync("start_from: graph-search@1"));
        Assert.Contains(
            "cannot have choices",
            await RejectionAsync("start_from: { choices: [graph-search-base@1, graph-search@1] }")
        );

        string Search(string space) =>
            Write(
                "graph-search.yaml",
                $"{{ trials: 3, budget: 10m, training: {{ model: graph-search, dataset: graph-search, {Features}, cross_validation: {{ folds: 3, tried: 1 }}, {space} }} }}"
            );

        async Task<string> RejectionAsync(string space)
        {
            var run = await silo.Oml("search", "create", Search(space));
            Assert.NotEqual(0, run.Code);
            return run.Out + run.Error;
        }
    }

    [Fact]
    public async Task A_flow_starts_from_the_imported_model_and_then_trains_on_appended_rows()
    {
        await ImportAsync("graph-flow");
        var flow = $$"""
            steps:
              train:
                do: train
                with: { model: graph-flow, dataset: graph-flow, {{Features}}, {{Fit}}, rows: new,
                  start_from: { model: graph-flow@latest, fallback: graph-flow-base } }
              scores:
                do: evaluate
                with: { model: "${train.version}" }
              champion:
                do: promote
                after: [scores]
                with: { model: "${train.version}", if: better }
            """;
        await OmlAsync("flow", "create", "graph-flow", Write("graph-flow.yaml", flow));

        await OmlAsync("flow", "run", "graph-flow");
        await OmlAsync("dataset", "append", "graph-flow", CaseFile("more-tickets.parquet"));
        var run = await OmlAsync("flow", "run", "graph-flow", "--json");

        var (first, second) = (
            await VersionAsync("graph-flow", 1),
            await VersionAsync("graph-flow", 2)
        );
        Assert.Equal("graph-flow-base@1", $"{first.Lineage.Parent}");
        Assert.Equal(first.Id, second.Lineage.Parent);
        Assert.Equal(1, second.Evaluations.Single(e => e.Split == "test").Since);
        var promotion = Read<FlowRun>(run.Json.GetProperty("result")).Steps[^1];
        Assert.True(promotion.Result!.Value.GetProperty("isPromoted").GetBoolean());
        Assert.Contains("graph-flow@1", promotion.Result.Value.GetProperty("reason").GetString());
    }

    [Fact]
    public async Task An_online_run_trains_on_the_token_ids_of_events_and_registers_versions()
    {
        await ImportAsync("graph-online");
        var random = new Random(1);
        var events = Enumerable
            .Range(0, 400)
            .Select(id => (id, ids: random.GetItems<int>([0, 1, 2, 3, 4, 5, 6, 7], 4)))
            .Select(row =>
                JsonSerializer.Serialize(
                    new
                    {
                        id = $"{row.id}",
                        data = new
                        {
                            input_ids = row.id == 9 ? [1, 2, 3, 8] : row.ids,
                            urgent = row.ids.Contains(7) ? "high" : "low",
                        },
                    }
                )
            );
        await OmlAsync("topic", "create", "graph-online");
        var file = Write("graph-online.jsonl", string.Join('\n', events));
        await OmlAsync("topic", "publish", "graph-online", "--file", file);
        var config = Write(
            "graph-online.yaml",
            $"{{ model: graph-online, dataset: graph-online, {Features}, start_from: graph-online-base, trainer: {{ optimizer: {{ learning_rate: 0.05 }} }}, online: {{ topic: graph-online, events: 400, version_every: 200 }} }}"
        );

        await OmlAsync("train", config, "--follow", "--run-id", "graph-online");

        var run = Read<TrainingRunSnapshot>(
            (await OmlAsync("run", "show", "graph-online", "--json")).Json
        );
        Assert.Equal("graph-online@2", $"{run.Version}");
        Assert.Equal(399, run.Evaluations[0].Examples);
        Assert.True(run.Evaluations[0].BeatsBaseline["urgent"]);
        Assert.Equal(
            "graph-online-base@1",
            $"{(await VersionAsync("graph-online", 1)).Lineage.Parent}"
        );
    }

    private static string CaseFile(string name) => CasesSilo.File($"fine-tuning/{name}");

    private static T Read<T>(JsonElement json) =>
        JsonSerializer.Deserialize<T>(json.ToString(), ContractsJson.Options)!;

    private async Task ImportAsync(string name)
    {
        await OmlAsync("dataset", "import", name, CaseFile("tickets.parquet"));
        await OmlAsync("model", "import", $"{name}-base", CaseFile("tokens.onnx"));
    }

    private async Task<ModelVersionSnapshot> VersionAsync(string model, int version) =>
        JsonSerializer.Deserialize<ModelVersionSnapshot>(
            await silo.Http.GetStringAsync(
                new Uri($"api/v1/models/{model}/versions/{version}", UriKind.Relative),
                Token
            ),
            ContractsJson.Options
        )!;

    private async Task<OmlRun> OmlAsync(params string[] args) => (await silo.Oml(args)).Done();

    private string Write(string file, string text)
    {
        var path = silo.Scratch(file);
        File.WriteAllText(path, text);
        return path;
    }
}
