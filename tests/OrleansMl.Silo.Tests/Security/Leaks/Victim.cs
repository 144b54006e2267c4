using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Silo.Tests.Security.Projects;
using OrleansMl.Silo.Tests.Serving;
using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Serving.Predictions;
using static OrleansMl.Silo.Tests.Security.Leaks.Marks;

namespace OrleansMl.Silo.Tests.Security.Leaks;

/// <summary>A regression with continuous training and a recommender in project <c>a</c>, with a mark in all that they own or give rise to.</summary>
internal sealed partial class Victim(ProjectSilo silo, Sender root)
{
    /// <summary>The keys of two stored predictions: one with an outcome, and one that waits for it.</summary>
    public const string Case = "case-0",
        OpenCase = "case-199";

    private const string Model = "a.victim";
    private const string Recommender = "a.victim-picks";
    private const string StoredPredictions = "the stored predictions";
    private const int Rows = 200;

    private readonly List<string> _probes = [StoredPredictions];
    private readonly List<(string Kind, string Name)> _names = [];

    /// <summary>The names of the victim's resources, by kind.</summary>
    public ILookup<string, string> Names => _names.ToLookup(each => each.Kind, each => each.Name);

    /// <summary>The parts of the victim's state. Most are paths that an administrator reads.</summary>
    public IReadOnlyList<string> Probes => _probes;

    /// <summary>The fields that name the victim in the console and in MLflow's API.</summary>
    public JsonObject Fields { get; } =
        new()
        {
            ["name"] = Model,
            ["model"] = Model,
            ["dataset"] = "a.orders",
            ["experiment_name"] = "a.notes",
            ["version"] = "1",
            ["alias"] = "champion",
            ["key"] = "ada",
            ["value"] = "1",
            ["timestamp"] = 1,
            ["metric_key"] = "loss",
            ["path"] = "notes.txt",
            ["description"] = "forged",
            ["reason"] = "forged",
            ["new_name"] = "a.renamed",
            ["column"] = "note",
            ["stage"] = "Staging",
        };

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static async Task<Victim> PlantAsync(ProjectSilo silo, Sender root)
    {
        var victim = new Victim(silo, root);
        await victim.PlantModelAsync();
        await victim.PlantOutcomesAsync();
        await victim.PlantRecommenderAsync();
        await victim.PlantEventsAsync();
        await victim.PlantResultsAsync();
        await victim.PlantTrackedRunAsync();
        await Resources.WaitForTasksAsync(root);
        await victim.ListAsync();
        return victim;
    }

    /// <summary>Gives an intruder a dataset, a view, a model and a topic without marks, all of one name.</summary>
    public static async Task CreateNeighborAsync(string name, Sender owner, Sender root)
    {
        await ImportAsync(owner, name, "plain");
        await owner.SucceedAsync(
            $"PUT features/{name}",
            $"{{ dataset: {name}, keys: [customer] }}"
        );
        await owner.SucceedAsync(
            "POST runs",
            $"{{ model: {name}, dataset: {name}, {Samples.Training}, output_features: [{{ name: y, type: number }}] }}"
        );
        await root.SucceedAsync($"PUT topics/{name}", """{"partitions":1}""");
        await Resources.WaitForTasksAsync(root);
        await owner.SucceedAsync($"GET models/{name}/versions/1");
    }

    /// <summary>Returns the current value of each probe.</summary>
    public async Task<Dictionary<string, string>> ProbeAsync()
    {
        Dictionary<string, string> state = [];
        foreach (var probe in _probes.Skip(1))
        {
            var text = (await root.SendAsync($"GET {probe}")).Text;
            // A view refreshes its snapshot by itself, and its sources have their own probes.
            state[probe] = probe.StartsWith("features/", StringComparison.Ordinal)
                ? $"{JsonNode.Parse(text)!["document"]}"
                : text;
        }

        // No route returns these.
        var outcomes = await silo
            .Silo.Services.GetRequiredService<Database>()
            .QueryAsync(
                "read the stored predictions",
                "SELECT first, head, outcomes, body FROM oml_block JOIN oml_outcome_block USING (stream, first)",
                row => PredictionBlocks.Read(row).Select(stored => stored.KeyHash != 0),
                Token
            );
        state[StoredPredictions] = string.Join(
            '\n',
            outcomes
                .SelectMany(rows => rows)
                .Where(row => row.Served.Key!.Contains("case-", StringComparison.Ordinal))
                .Select(row => $"{row.Served.Key} {row.State.Actual}")
                .Order(StringComparer.Ordinal)
        );
        return state;
    }

    private static Task<JsonNode> ImportAsync(
        Sender sender,
        string dataset,
        string note,
        Func<int, string>? customer = null,
        string item = "item"
    )
    {
        var rows = Enumerable
            .Range(0, Rows)
            .Select(i =>
                FormattableString.Invariant(
                    $"{(i == 0 ? "ada" : customer?.Invoke(i) ?? $"c{i}")},{item}{i * 7 % 13},2026-01-{1 + (i % 28):00},{X(i)},{note},{2 * X(i)}\n"
                )
            );
        return sender.SucceedAsync(
            $"POST datasets/{dataset}/import",
            $"{Samples.Columns}\n{string.Concat(rows)}",
            Sender.Multipart
        );
    }

    private static double X(int row) => (row * 37 % 101) + 0.25;

    private static string Event(string customer, string item, string note, string y = "9.5") =>
        $$$"""{"key":"{{{customer}}}","data":{"customer":"{{{customer}}}","item":"{{{item}}}","at":"2026-01-30","x":1.5,"note":"{{{note}}}","y":{{{y}}} }}""";

    private async Task PlantModelAsync()
    {
        await ImportAsync(root, "a.orders", Of(Mark.TrainingRow));
        await ImportAsync(root, "a.customers", Of(Mark.Feature));
        await root.SucceedAsync(
            "PUT features/a.profiles",
            $"{{ dataset: a.customers, keys: [customer], description: {Of(Mark.View)}, features: [note, {{ name: spent, value: y }}] }}"
        );
        await TrainAsync(
            "a.regression",
            $"name: {Of(Mark.Run)}, model: {Model}, dataset: a.orders, features: [{{ view: a.profiles, columns: [spent] }}], "
                + "model_type: trees, trees: { num_iterations: 2 }, input_features: [{ name: x, type: number }, { name: spent, type: number }], "
                + $"output_features: [{{ name: {Of(Mark.Prediction)}, column: y, type: number }}]"
        );
        await root.SucceedAsync(
            $"PUT models/{Model}/aliases/champion",
            $$"""{"version":1,"reason":"{{Of(Mark.Alias)}}"}"""
        );
    }

    private async Task PlantOutcomesAsync()
    {
        await root.SucceedAsync(
            $"PUT models/{Model}/retraining",
            """{"key":"case","keep":["note"],"minOutcomes":100000,"durable":true}"""
        );
        // Without the steps that train, no version's lineage leads to the outcomes.
        await root.SucceedAsync(
            $"PUT flows/{Model}-retraining",
            $"{{ parameters: {{ note: {Of(Mark.Flow)} }}, steps: {{ collect: {{ do: collect-outcomes, with: {{ model: {Model} }} }} }} }}"
        );
        await LogPayloadsAsync(flushRows: Rows);

        var instances = Enumerable
            .Range(0, Rows)
            .Select(i => new JsonObject
            {
                ["customer"] = i == 2 ? Of(Mark.Payload) : $"c{i}",
                ["x"] = X(i),
                ["case"] = $"case-{i}",
                ["note"] = Of(i == 1 ? Mark.HeldRow : Mark.Outcome),
            });
        var outcomes = Enumerable
            .Range(0, Rows - 1)
            .Select(i => new JsonObject
            {
                ["key"] = $"case-{i}",
                ["actual"] = i == 1 ? 1e8 : 2 * X(i),
            });
        await Resources.WaitForTasksAsync(root);
        await root.SucceedAsync(
            $"POST models/{Model}/predict",
            new JsonObject { ["instances"] = new JsonArray([.. instances]) }.ToJsonString()
        );
        await root.SucceedAsync(
            $"POST models/{Model}/feedback",
            new JsonObject { ["outcomes"] = new JsonArray([.. outcomes]) }.ToJsonString()
        );
        await root.SucceedAsync($"POST models/{Model}/retraining/runs", """{"accept":false}""");
        await WaitForAsync($"datasets/{Model}-held-outcomes/versions/latest/rows", Mark.HeldRow);
        await WaitForAsync($"datasets/{Model}-payloads/versions/latest/rows", Mark.Payload);
        // The predictions that keys may request would otherwise change the dataset.
        await LogPayloadsAsync(flushRows: 100_000);

        Task LogPayloadsAsync(int flushRows) =>
            root.SucceedAsync(
                $"PATCH models/{Model}/serving",
                $$$"""{"policy":{"watch":{"payloads":{"sample":1,"flushRows":{{{flushRows}}},"flushSeconds":3600} } } }"""
            );
    }

    private async Task PlantRecommenderAsync()
    {
        await ImportAsync(
            root,
            "a.purchases",
            Of(Mark.Purchase),
            i => $"c{i % 40}",
            Of(Mark.Recommendation)
        );
        await TrainAsync(
            "a.recommender",
            $"model: {Recommender}, dataset: a.purchases, time: at, output_features: [{{ name: item, type: recommendation, user: customer, topic: a.purchases }}]"
        );
        // The model does not know this item, so only the history has it.
        await root.SucceedAsync(
            "POST topics/a.purchases/events",
            $$"""{"events":[{{Event("ada", Of(Mark.History), "plain")}}]}"""
        );
        // The view would save the event by itself, in the middle of the sweep.
        await root.SucceedAsync("POST work/features", $"{{ views: [{Recommender}-history] }}");
        await WaitForAsync("datasets/a.purchases/versions/latest/export?format=csv", Mark.History);
    }

    private async Task PlantEventsAsync()
    {
        await root.SucceedAsync("PUT topics/a.visits", """{"partitions":1}""");
        await root.SucceedAsync("PUT topics/a.visits/groups/reader", """{"start":"earliest"}""");
        await root.SucceedAsync(
            "PUT topics/a.visits/learners/personal",
            $"{{ model: {Model}, target: y, online: {{ per_key: customer }} }}"
        );
        await root.SucceedAsync(
            "POST topics/a.visits/events",
            $$"""{"events":[{{Event("ada", "plain", Of(Mark.Event), Of(Mark.Learner))}}]}"""
        );
        await WaitForAsync("topics/a.visits/learners/personal/keys?key=ada", Mark.Learner);
        _probes.AddRange(
            "topics/a.visits/learners/personal/keys?key=ada",
            "topics/a.visits/groups/reader"
        );
    }

    private async Task PlantResultsAsync()
    {
        var scoring =
            $"model: {Model}, dataset: a.orders, keep: [note], prefix: {Of(Mark.Scored)}_";
        await root.SucceedAsync("POST jobs", $"{{ {scoring}, output: a.scored }}");
        await root.SucceedAsync(
            "PUT schedules/a.nightly",
            $"{{ cron: '0 3 1 1 *', batch: {{ {scoring} }} }}"
        );
        await root.SucceedAsync(
            "PUT pipelines/a.chain",
            $"{{ steps: [{{ name: one, model: {Model} }}], outputs: {{ y: one.{Of(Mark.Prediction)} }} }}"
        );
        await root.SucceedAsync(
            "PUT labelings/a.rules",
            $"{{ description: {Of(Mark.Labeling)}, dataset: a.orders, classes: [low, high], key: [customer], functions: [{{ name: a, sql: x > 50, vote: high }}] }}"
        );
        await root.SucceedAsync(
            "POST work/report",
            $"{{ model: {Model}@1, groups: [note], attack_rows: 20, attack_queries: 10 }}"
        );
        await WaitForAsync($"models/{Model}/versions/1/report", Mark.TrainingRow);
    }

    private async Task PlantTrackedRunAsync()
    {
        const string Mlflow = "/api/2.0/mlflow";
        var experiment =
            $"{(await root.SucceedAsync($"POST {Mlflow}/experiments/create", """{"name":"a.notes"}"""))["experiment_id"]}";
        var created = await root.SucceedAsync(
            $"POST {Mlflow}/runs/create",
            $$"""{"experiment_id":"{{experiment}}","run_name":"{{Of(Mark.TrackedRun)}}"}"""
        );
        var run = $"{created["run"]!["info"]!["run_id"]}";
        var file =
            $"{$"{created["run"]!["info"]!["artifact_uri"]}".Split(":/")[1].Trim('/')}/notes.txt";
        await root.SucceedAsync(
            $"PUT {Mlflow}-artifacts/artifacts/{file}",
            Of(Mark.TrackedFile),
            "text/plain"
        );
        (Fields["experiment_id"], Fields["run_id"], Fields["run_uuid"]) = (experiment, run, run);
        (Fields["experiment_ids"], Fields["run_ids"]) = (
            new JsonArray(experiment),
            new JsonArray(run)
        );
        var logged = await root.SucceedAsync(
            $"POST {Mlflow}/logged-models",
            $$"""{"experiment_id":"{{experiment}}","name":"{{Of(Mark.TrackedRun)}}"}"""
        );
        _names.Add(("any", $"{logged["model"]!["info"]!["model_id"]}"));
        _names.AddRange(("tracked", file), ("any", run), ("any", experiment));
        _probes.AddRange($"{Mlflow}/runs/get?run_id={run}", $"{Mlflow}-artifacts/artifacts/{file}");
    }

    private async Task ListAsync()
    {
        // The project's alerts are not the victim's, and one task of each type is enough.
        var resources = (await Resources.ListAsync(root))
            .Where(each => each.Name != "a.alerts")
            .Order()
            .DistinctBy(each => each.Kind is "task" ? (each.Kind, each.Name.Split('-')[0]) : each)
            .ToList();
        _names.AddRange(resources);
        _names.AddRange(("any", Model), ("any", "a.orders"));
        foreach (var owner in new[] { "datasets/a.orders", $"models/{Model}" })
        {
            var version = await root.SucceedAsync($"GET {owner}/versions/1");
            _names.AddRange(
                Hash()
                    .Matches($"{version}")
                    .Select(hash => ("artifact", hash.Value))
                    .Distinct()
                    .Take(4)
            );
        }

        foreach (var (kind, name) in resources)
        {
            var path = $"{Resources.Collections[kind]}/{name}";
            _probes.AddRange(
                kind switch
                {
                    "model" => [path, $"{path}/serving"],
                    "topic" => [$"{path}/events?from=earliest"],
                    "labeling" => [path, $"{path}/labels/export"],
                    // A task that has ended no longer changes.
                    "run" or "job" or "task" => [],
                    _ => new[] { path },
                }
            );
        }
        _probes.Add("retention");
    }

    private async Task TrainAsync(string id, string keys)
    {
        await root.SucceedAsync($"POST runs?runId={id}", $"{{ {keys} }}");
        await Resources.WaitForTasksAsync(root);
        var run = await root.SucceedAsync($"GET runs/{id}");
        Assert.True($"{run["phase"]}" is "succeeded", $"{run["phase"]} {run["error"]}");
    }

    private async Task WaitForAsync(string path, Mark mark) =>
        await ParcelsSilo.UntilAsync(
            () => root.SendAsync($"GET {path}"),
            response => In(response.Bytes).Contains(mark)
        );

    [GeneratedRegex("[0-9a-f]{64}")]
    private static partial Regex Hash();
}
