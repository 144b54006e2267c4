using System.Text;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Operations;
using OrleansMl.Silo.Tests.Serving;

namespace OrleansMl.Silo.Tests.Work;

/// <summary>A silo with every role, and a small task of each type for it. Every submission differs, so that no result is reused.</summary>
internal sealed class SampleTasks : IAsyncDisposable
{
    private const string Features =
        "input_features: [{ name: km, type: number }], output_features: [{ name: late, type: binary }]";
    private const string Script =
        """source: "import json, os; json.dump({'loss': 1}, open(os.environ['OML_RESULTS_FILE'], 'w'))", entry: fit.py""";
    private const string Notebook =
        """{"nbformat":4,"nbformat_minor":5,"metadata":{},"cells":[{"cell_type":"code","id":"a","metadata":{},"source":"1","outputs":[],"execution_count":null}]}""";

    private readonly string _folder;
    private readonly InProcessSilo _silo;
    private readonly HttpClient _http;
    private readonly Dictionary<string, WorkSpec> _childSpecs = [];
    private int _number;
    private int _backfills;

    private SampleTasks(string folder, InProcessSilo silo) =>
        (_folder, _silo, _http) = (folder, silo, new HttpClient { BaseAddress = silo.Http });

    public IServiceProvider Services => _silo.Services;

    public ErrorLog Log => _silo.Log;

    /// <summary>Each function submits a task and returns its route. A type may need the results of the types before it.</summary>
    public IReadOnlyList<(string Name, Func<Task<string>> Submit)> Types =>
        [
            Child("import"),
            Child("features"),
            ("lineage", () => SubmitAsync(new WorkSpec { Kind = "lineage", Document = "{}" })),
            Open("validate", _ => "{ dataset: parcels, against: parcels }"),
            Open("training-set", n =>
                $"{{ dataset: parcels, features: [ratings], output: joined-{n} }}"
            ),
            ("erasure", EraseAsync),
            Open("label", _ => "{ labeling: rules }"),
            Open("label-analysis", _ => "{ labeling: rules }"),
            ("run", () => TrainAsync("model: late")),
            ThroughParent("training-part", () =>
                TrainAsync("model: shared, workers: 2, combiner: { hidden: [32, 32] }")
            ),
            ("scoring", ScoreAsync),
            Open("evaluate", _ => "{ model: late@1 }"),
            Open("promote", n => $"{{ model: late@1, alias: a{n % 8}, if: any }}"),
            Open("quantize", _ => "{ model: shared@1 }"),
            ("device-package", () => SubmitAsync(
                    new WorkSpec
                    {
                        Kind = "device-package",
                        Document = """{ "start": "late@1" }""",
                        Needs = new() { Accelerator = "cpu" },
                    }
                )),
            ("simulate", SimulateAsync),
            ThroughParent("simulate-slot", SimulateAsync),
            Open("report", Report),
            ThroughParent("report-analysis", Open("report", Report).Submit),
            Open("screen", n => $"{{ dataset: parcels, target: late, min_score: 0.5{n} }}"),
            Child("screen-rows"),
            Open("backtest", _ => "{ dataset: orders, target: late, every: 50d, retrain: false }"),
            Open("search", n =>
                $"{{ dataset: parcels, targets: [late], model: found-{n}, trials: 2, ensemble: 1, warm_start: false, seed: {n} }}"
            ),
            Child("trial"),
            Open("script", _ => $"{{ {Script} }}"),
            Open("notebook", _ => $"{{ source: '{Notebook}', entry: one.ipynb }}"),
            Open("code-search", n =>
                $"{{ script: {{ {Script}, parameters: {{ x: {{ from: 0.1, to: 0.9 }} }} }}, metric: loss, direction: minimize, trials: 2, seed: {n} }}"
            ),
            ("flow", RunFlowAsync),
            ("backfill", BackfillAsync),
        ];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private IGrainFactory Grains => Services.GetRequiredService<IGrainFactory>();

    public static async Task<SampleTasks> StartAsync()
    {
        var folder = Directory.CreateTempSubdirectory("oml-tasks-").FullName;
        string[] settings =
        [
            "--roles",
            "gateway,serve,train",
            "--slots",
            "cpu:0,cpu:1",
            "--Code:Enabled=true",
            $"--Gateway:ImportRoots:0={folder}",
        ];
        var tasks = new SampleTasks(
            folder,
            await InProcessSilo.StartAsync(settings, Token, models: [])
        );

        var rows = Enumerable
            .Range(0, 200)
            .Select(i =>
                $"{i},{"ABC"[i % 3]},{i * 37 % 101},{(i * 37 % 101 > 60 ? "yes" : "no")}\n"
            );
        await tasks.ImportAsync("parcels", $"id,carrier,km,late\n{string.Concat(rows)}");
        var orders = rows.Select(
            (row, day) =>
                FormattableString.Invariant($"{new DateOnly(2026, 1, 1).AddDays(day):O},{row}")
        );
        await tasks.ImportAsync("orders", $"at,id,carrier,km,late\n{string.Concat(orders)}");
        await tasks.ImportAsync("carriers", "carrier,rating\nA,1.5\nB,2.5\nC,3.5\n");
        await tasks.SendAsync("PUT features/ratings", "{ dataset: carriers, keys: [carrier] }");
        await tasks.SendAsync(
            "PUT labelings/rules",
            "{ dataset: parcels, classes: [near, far], key: [id], functions: [{ name: a, sql: km > 50, vote: far }, { name: b, sql: km < 40, vote: near }, { name: c, sql: km > 70, vote: far }] }"
        );
        await tasks.SendAsync(
            "PUT flows/checks",
            "{ schedule: { cron: '0 0 1 * *' }, steps: { a: { do: validate, cache: false, with: { dataset: parcels@1, against: parcels@1 } }, b: { do: label-analysis, cache: false, after: [a], with: { labeling: rules } } } }"
        );
        return tasks;
    }

    public static string PhaseOf(JsonElement task) =>
        $"{Enum.Parse<WorkPhase>(task.GetProperty("phase").GetString()!, ignoreCase: true)}";

    public static bool HasEnded(JsonElement task) =>
        PhaseOf(task) is "Succeeded" or "Failed" or "Cancelled";

    public async Task<JsonElement> SendAsync(string request, string? body = null)
    {
        var parts = request.Split(' ');
        using var message = new HttpRequestMessage(new HttpMethod(parts[0]), $"api/v1/{parts[1]}");
        if (body is not null)
            message.Content = new StringContent(
                body,
                Encoding.UTF8,
                body.StartsWith("{\"", StringComparison.Ordinal)
                    ? "application/json"
                    : "application/yaml"
            );

        using var response = await _http.SendAsync(message, Token);
        var text = await response.Content.ReadAsStringAsync(Token);
        Assert.True(response.IsSuccessStatusCode, $"{request} {body}: {text}");
        return JsonSerializer.Deserialize<JsonElement>(text);
    }

    public async Task<JsonElement> WaitAsync(string path)
    {
        while (true)
        {
            if (await SendAsync($"GET {path}") is var task && HasEnded(task))
                return task;
            await Task.Delay(TimeSpan.FromMilliseconds(25), TimeProvider.System, Token);
        }
    }

    /// <summary>Requires that a task succeeds. A notebook fails if the machine's Python has no Jupyter kernel.</summary>
    public async Task RequireResultAsync(string type, string path)
    {
        var task = await WaitAsync(path);
        Assert.True(PhaseOf(task) is "Succeeded" || type is "notebook", $"{type}: {task}");
        if (type is "training-part" or "simulate-slot" or "report-analysis")
            await FindSpecAsync(type);
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        await _silo.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    private static string Report(int seed) =>
        $"{{ model: late@1, full: true, shadow_models: 2, attack_rows: 20, seed: {seed} }}";

    private (string Name, Func<Task<string>> Submit) Open(
        string kind,
        Func<int, string> document
    ) =>
        (kind, async () =>
            $"work/{IdOf(await SendAsync($"POST work/{kind}?again=true", document(++_number)))}"
        );

    /// <summary>Only silos submit these types, so the test repeats a task that the silo has submitted.</summary>
    private (string, Func<Task<string>>) Child(string kind) =>
        (kind, async () => await SubmitAsync(await FindSpecAsync(kind)));

    /// <summary>These types cannot run without their parent, so the test cancels the parent once it has submitted one.</summary>
    private (string, Func<Task<string>>) ThroughParent(string kind, Func<Task<string>> submitParent)
    {
        return (kind, SubmitParentAsync);

        async Task<string> SubmitParentAsync()
        {
            var parent = await submitParent();
            var query = new CatalogQuery(CatalogKinds.Work, ["Queued", "Running"])
            {
                Words = [kind],
                SearchesSummary = true,
            };
            while (
                await Services.GetRequiredService<ICatalog>().ListAsync(query, Token) is []
                && !HasEnded(await SendAsync($"GET {parent}"))
            )
                await Task.Delay(TimeSpan.FromMilliseconds(25), TimeProvider.System, Token);
            return parent;
        }
    }

    private async Task<WorkSpec> FindSpecAsync(string kind)
    {
        if (_childSpecs.TryGetValue(kind, out var known))
            return known;

        var query = new CatalogQuery(CatalogKinds.Work, [], Limit: 1_000)
        {
            Words = [kind],
            SearchesSummary = true,
        };
        foreach (var row in await Services.GetRequiredService<ICatalog>().ListAsync(query, Token))
        {
            if (
                await Grains.GetGrain<IWorkGrain>(row.Key).GetAsync(Token) is { } task
                && task.Spec.Kind == kind
            )
                return _childSpecs[kind] = task.Spec;
        }
        throw new InvalidOperationException(
            $"No earlier task has submitted a task of type '{kind}'."
        );
    }

    private async Task<string> SubmitAsync(WorkSpec spec)
    {
        var id = $"again-{++_number}";
        await Grains.GetGrain<IWorkGrain>(id).SubmitAsync(spec with { Again = true }, Token);
        return $"work/{id}";
    }

    private async Task ImportAsync(string dataset, string rows)
    {
        var path = Path.Combine(_folder, $"{dataset}.csv");
        await File.WriteAllTextAsync(path, rows, Token);
        await SendAsync(
            $"POST datasets/{dataset}/import-path",
            JsonSerializer.Serialize(new { paths = new[] { path } })
        );
    }

    private async Task<string> TrainAsync(string keys) =>
        $"runs/{IdOf(await SendAsync("POST runs", $"{{ {keys}, dataset: parcels, {Features}, trainer: {{ epochs: 3, seed: {++_number} }} }}"))}";

    private async Task<string> ScoreAsync() =>
        $"jobs/{IdOf(await SendAsync("POST jobs", $"{{ model: late@1, dataset: parcels, output: scored-{++_number} }}"))}";

    private async Task<string> SimulateAsync()
    {
        var name = $"simulated-{++_number}";
        var body = JsonSerializer.Serialize(
            new
            {
                simulation = "{ job: job.yaml, devices: 2, data: { type: dataset, name: parcels, inputs: [km], target: late } }",
                job = $"{{ name: {name}, model: {{ start: late@1, register_as: {name} }}, cohort: {{ size: 2, quorum: 2 }}, stop: {{ rounds: 2 }} }}",
            }
        );
        return $"work/{IdOf(await SendAsync("POST federated/simulations", body))}";
    }

    private async Task<string> RunFlowAsync() =>
        $"work/{(await SendAsync("POST flows/checks/run")).GetProperty("job")}";

    private async Task<string> BackfillAsync()
    {
        var from = DateTimeOffset.UnixEpoch.AddMonths(2 * ++_backfills);
        var body = JsonSerializer.Serialize(
            new
            {
                from,
                until = from.AddDays(45),
                parallel = 2,
            }
        );
        return $"work/{IdOf(await SendAsync("POST flows/checks/backfill", body))}";
    }

    private static string IdOf(JsonElement task) => task.GetProperty("id").GetString()!;

    private async Task<string> EraseAsync()
    {
        var number = ++_number;
        await ImportAsync($"members-{number}", $"member,visits\nm{number},1\nother,2\n");

        var receipt = await SendAsync(
            "POST erasures",
            $$"""{"columns":["member"],"values":["m{{number}}"]}"""
        );
        return $"work/{receipt.GetProperty("id")}";
    }
}
