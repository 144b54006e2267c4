using System.Collections.Concurrent;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Client;
using OrleansMl.Client.Datasets;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Training;
using OrleansMl.Services.Serving.Prediction;

namespace OrleansMl.Silo.Tests.Serving.EntryPoints;

/// <summary>A silo whose models predict 0 and 1 for the rows of <see cref="EntryPointCalls"/>, and fail on demand.</summary>
/// <remarks>It runs alone, because the silos of one process share their metric streams, which end when any of them stops.</remarks>
[CollectionDefinition(nameof(EntryPointSilo), DisableParallelization = true)]
public sealed class EntryPointSilo
    : ICollectionFixture<EntryPointSilo>,
        IAsyncLifetime,
        IInferenceObserver
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("oml-entry-");
    private readonly ConcurrentDictionary<string, bool> _broken = new();
    private readonly HttpClient _http = new();

    internal InProcessSilo Silo { get; private set; } = null!;

    internal OrleansMlClient Client { get; private set; } = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        // The tests take the traffic counters themselves, so that they need not wait to see that nothing was counted.
        Silo = await InProcessSilo.StartAsync(
            [
                "--roles",
                "gateway,serve,train",
                "--Traffic:ReportSeconds=3600",
                "--OrleansMl:Watch:ReportPeriod=00:00:00.1",
                "--OrleansMl:Watch:PredictionPeriod=00:00:00.1",
            ],
            Token,
            models: [],
            services => services.AddSingleton<IInferenceObserver>(this)
        );
        Client = new(Silo.Http.ToString());
        _http.BaseAddress = Silo.Http;
        await ImportAsync("pair", ["x", "0.0", "1.0"]);
        await ImportAsync(
            "cycle",
            ["step,y", .. Enumerable.Range(0, 100).Select(i => $"{i},{i % 4}")]
        );
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        Client.Dispose();
        await Silo.DisposeAsync();
        _folder.Delete(recursive: true);
    }

    public void OnPrediction(
        in InferenceRoute route,
        InferenceRequest request,
        InferenceResponse response
    )
    {
        if (_broken.ContainsKey(response.Model))
            throw new InvalidOperationException("The test broke this model.");
    }

    internal static async Task UntilAsync(Func<Task<bool>> isDone)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1), TimeProvider.System);
        while (!await isDone())
            await Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System, limit.Token);
    }

    internal void Break(string model) => _broken[model] = true;

    internal void Repair(string model) => _broken.TryRemove(model, out _);

    internal T Get<T>()
        where T : notnull => Silo.Services.GetRequiredService<T>();

    /// <summary>Registers two equal versions, of which the first is the champion.</summary>
    internal async Task AddModelAsync(string model, bool isForecast)
    {
        for (var version = 1; version <= 2; version++)
            await (
                isForecast
                    ? TrainForecastAsync(model, version)
                    : new EchoModel(model, [new("x", "FP32", -1)]).ImportAsync(Silo.Server)
            );
        await Client.Models.MoveAliasAsync(model, "champion", 1, cancellationToken: Token);
    }

    /// <summary>Monitors a model and sends all its traffic to version 2.</summary>
    internal async Task SetPolicyAsync(string model, string limits = "null")
    {
        var saved = await SendAsync(
            HttpMethod.Put,
            $"models/{model}/serving",
            $$"""{ "policy": { "traffic": { "split": [{ "version": "2", "weight": 1 }] }, "watch": { "quality": { } }, "limits": {{limits}} } }"""
        );
        await UntilAsync(async () =>
        {
            var route = await Get<ModelPredictor>().RouteAsync(new(model, ""), Token);
            return route.Snapshot.Serving.Revision == (long)saved["revision"]!
                && route.Version.Version == 2;
        });
    }

    internal async Task<JsonNode> SendAsync(HttpMethod method, string path, string? json = null)
    {
        using var request = new HttpRequestMessage(method, $"/api/v1/{path}");
        request.Content = json is null
            ? null
            : new StringContent(json, Encoding.UTF8, "application/json");
        using var response = await _http.SendAsync(request, Token);
        var body = await response.Content.ReadFromJsonAsync<JsonNode>(Token);
        return response.IsSuccessStatusCode ? body! : throw new HttpRequestException($"{body}");
    }

    private async Task TrainForecastAsync(string model, int version)
    {
        var id = new TrainingRunId($"{model}-{version}");
        await Client.Runs.SubmitAsync(
            $"{{ model: {model}, dataset: cycle, input_features: all, output_features: [{{ name: y, type: forecast, time: step, horizon: 2, methods: [seasonal_naive] }}] }}",
            id,
            Token
        );
        var last = await Client.Runs.WatchAsync(id, Token).LastAsync(Token);
        Assert.True(last.Run.Phase is TrainingRunPhase.Succeeded, last.Run.Error);
    }

    private async Task ImportAsync(string dataset, string[] lines)
    {
        var file = Path.Combine(_folder.FullName, $"{dataset}.csv");
        await File.WriteAllLinesAsync(file, lines, Token);
        var options = new DatasetImportOptions
        {
            Splits = new SplitPolicy { Validation = 0, Test = 0 },
        };
        await Client.Datasets.ImportAsync(dataset, [file], options, cancellationToken: Token);
    }
}
