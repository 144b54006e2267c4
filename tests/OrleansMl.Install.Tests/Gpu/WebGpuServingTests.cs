using System.Globalization;
using System.Net;
using System.Net.Http.Json;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Client;
using OrleansMl.Client.Serving;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Engines.Onnx.Tests.Serving.Acceleration;
using static OrleansMl.Install.Tests.Gpu.WebGpuCluster;

namespace OrleansMl.Install.Tests.Gpu;

/// <summary>Serves from the installed archive on WebGPU. The steps share one cluster, because starting it takes most of the time.</summary>
public sealed class WebGpuServingTests(Packages packages) : IAsyncDisposable
{
    // More than a batch holds, and no padded size.
    private const int Rows = 7;
    private const string OnGpu = "silo-2 webgpu:0";

    private static readonly string[] Models = ["cnn", "transformer"];

    private readonly WebGpuCluster _cluster = new();
    private readonly HttpClient _http = new();
    private readonly Dictionary<string, float[]> _expected = [];
    private OrleansMlClient _client = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Models_reach_the_one_device_match_the_cpu_and_survive_eviction_and_a_lost_device()
    {
        Packages.RequireMachines();
        await _cluster.StartAsync(packages.Folder);
        _client = new OrleansMlClient(OptionsFor(CpuSilo));
        foreach (var model in Models)
        {
            await ImportAsync($"{model}-cpu", model, device: null);
            await ImportAsync(model, model, ServingDevice.Webgpu);
            _expected[model] = await PredictAsync(_client.Inference, $"{model}-cpu", model);
        }

        await CheckEveryEntranceAsync();
        await CheckReportsAsync();
        await CheckEvictionAsync();
        await CheckLostDeviceAsync();
    }

    public async ValueTask DisposeAsync()
    {
        _client?.Dispose();
        _http.Dispose();
        await _cluster.DisposeAsync();
    }

    private async Task CheckEveryEntranceAsync()
    {
        using var orleans = await _cluster.ConnectAsync();
        using var grains = InferenceClient.OverGrains(
            orleans.Services.GetRequiredService<IGrainFactory>()
        );
        foreach (var model in Models)
        {
            // On a busy machine, compiling shaders can take longer than a forwarded request waits.
            foreach (var silo in new[] { GpuSilo, CpuSilo })
            {
                using var http = InferenceClient.OverHttp(OptionsFor(silo));
                using var grpc = InferenceClient.OverGrpc(OptionsFor(silo, "grpc-port"));
                await CheckAsync(http, model);
                await CheckAsync(grpc, model);
            }
            await CheckAsync(grains, model);
            AssertClose(model, await ScoreAsync(model));

            // Any run on a CPU would have loaded the version there.
            Assert.Equal([OnGpu], await ListPlacementsAsync(model));
        }
    }

    private async Task CheckReportsAsync()
    {
        Assert.Contains(
            "cnn@1 on silo-2: webgpu:0",
            await _cluster.RunOmlAsync("model", "show", "cnn")
        );
        Assert.Matches(
            """oml_serving_placement\{.*device="webgpu:0",model="cnn",version="1"\} 1""",
            await _http.GetStringAsync(new Uri(_cluster.AddressOf(GpuSilo), "/metrics"), Cancel)
        );
    }

    private async Task CheckEvictionAsync()
    {
        await ImportAsync("third", "cnn", ServingDevice.Webgpu);
        using var direct = InferenceClient.OverHttp(OptionsFor(GpuSilo));
        AssertClose("cnn", await PredictAsync(direct, "third", "cnn"));

        Assert.Empty(await ListPlacementsAsync("cnn"));
        Assert.Equal([OnGpu], await ListPlacementsAsync("transformer"));
        Assert.Equal([OnGpu], await ListPlacementsAsync("third"));
    }

    private async Task CheckLostDeviceAsync()
    {
        await File.WriteAllTextAsync(_cluster.FailureMarker, "", Cancel);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, await PostOnceAsync(CpuSilo, "third"));

        // One retry suffices, and the silo's other models notice nothing.
        Assert.Equal(HttpStatusCode.OK, await PostOnceAsync(CpuSilo, "third"));
        Assert.Equal(HttpStatusCode.OK, await PostOnceAsync(GpuSilo, "cnn-cpu"));
        using var once = InferenceClient.OverHttp(OptionsFor(GpuSilo, retries: 0));
        await CheckAsync(once, "transformer");
        Assert.Matches(
            "transformer@1 on silo-2: cpu. The (device webgpu:0 failed|next request moves)",
            await _cluster.RunOmlAsync("model", "show", "transformer@1")
        );

        File.Delete(_cluster.FailureMarker);
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(500));
        for (
            var attempt = 0;
            !(await ListPlacementsAsync("transformer")).Contains(OnGpu);
            attempt++
        )
        {
            Assert.True(
                attempt < 1_200,
                await _cluster.RunOmlAsync("model", "show", "transformer")
            );
            await CheckAsync(_client.Inference, "transformer");
            await timer.WaitForNextTickAsync(Cancel);
        }
        await CheckAsync(once, "transformer");
    }

    private OrleansMlClientOptions OptionsFor(string silo, string port = "port", int retries = 5) =>
        new()
        {
            Endpoints = [_cluster.AddressOf(silo, port)],
            Timeout = TimeSpan.FromMinutes(10),
            AttemptTimeout = TimeSpan.FromMinutes(10),
            MaxRetries = retries,
        };

    private static int WidthOf(string network) =>
        network == "cnn" ? SmallNetworks.Pixels : SmallNetworks.Tokens;

    private static string[] ColumnsOf(string network) =>
        [.. Enumerable.Range(0, WidthOf(network)).Select(column => $"c{column}")];

    private static long[] ValuesOf(string network)
    {
        var random = new Random(3);
        var limit = network == "cnn" ? 4 : SmallNetworks.Vocabulary;
        return
        [
            .. Enumerable.Range(0, Rows * WidthOf(network)).Select(_ => random.NextInt64(limit)),
        ];
    }

    private async Task ImportAsync(string model, string network, ServingDevice? device)
    {
        var path = Path.Combine(_cluster.Folder, $"{model}.onnx");
        await File.WriteAllBytesAsync(
            path,
            network == "cnn" ? SmallNetworks.Cnn() : SmallNetworks.Transformer(),
            Cancel
        );
        await _client.Models.ImportAsync(
            model,
            path,
            new() { Columns = ColumnsOf(network) },
            cancellationToken: Cancel
        );

        var policy = new ServingPolicy
        {
            Device = device,
            Batching = new() { MaxBatchSize = 4 },
        };
        var set = await _client.Models.SetServingAsync(model, policy, cancellationToken: Cancel);
        Assert.Null(set.Warnings);
    }

    private static async Task<float[]> PredictAsync(
        IInferenceClient client,
        string model,
        string network
    )
    {
        var values = ValuesOf(network);
        var input =
            network == "cnn"
                ? TensorData.Float32(
                    "x",
                    Array.ConvertAll(values, value => (float)value),
                    Rows,
                    SmallNetworks.Pixels
                )
                : TensorData.Int64("x", values, Rows, SmallNetworks.Tokens);
        var response = await client.InferAsync(
            model,
            new() { Inputs = [input] },
            cancellationToken: Cancel
        );
        return response.Outputs[0].AsFloat32();
    }

    private async Task CheckAsync(IInferenceClient client, string model) =>
        AssertClose(model, await PredictAsync(client, model, model));

    private void AssertClose(string network, float[] actual)
    {
        Assert.Equal(Rows * 4, actual.Length);
        foreach (var (cpu, gpu) in _expected[network].Zip(actual))
            Assert.Equal(cpu, gpu, 1e-4);
    }

    private async Task<HttpStatusCode> PostOnceAsync(string silo, string model)
    {
        var input = new
        {
            name = "x",
            datatype = "FP32",
            shape = new[] { Rows, SmallNetworks.Pixels },
            data = ValuesOf("cnn"),
        };
        using var response = await _http.PostAsJsonAsync(
            new Uri(_cluster.AddressOf(silo), $"/v2/models/{model}/infer"),
            new { inputs = new[] { input } },
            Cancel
        );
        return response.StatusCode;
    }

    private async Task<float[]> ScoreAsync(string model)
    {
        var csv = Path.Combine(_cluster.Folder, $"{model}.csv");
        var rows = ValuesOf(model).Chunk(WidthOf(model)).Select(row => string.Join(',', row));
        await File.WriteAllLinesAsync(csv, [string.Join(',', ColumnsOf(model)), .. rows], Cancel);
        await _client.Datasets.ImportAsync(
            model,
            [csv],
            new DatasetImportOptions(),
            cancellationToken: Cancel
        );

        var submitted = await _client.Jobs.SubmitAsync(
            $"{{model: {model}, dataset: {model}@latest, output: {model}-scored}}",
            cancellationToken: Cancel
        );
        var job = await _client.Jobs.WatchAsync(submitted.Id, Cancel).LastAsync(Cancel);
        Assert.True(job.Phase == InferenceJobPhase.Succeeded, job.Error);

        var scored = Path.Combine(_cluster.Folder, $"{model}-scored.csv");
        await _client.Datasets.ExportAsync(
            $"{model}-scored",
            version: null,
            scored,
            new() { Format = DatasetExportFormat.Csv },
            Cancel
        );
        return
        [
            .. (await File.ReadAllLinesAsync(scored, Cancel))
                .Skip(1)
                .SelectMany(line => line.Split(','))
                .Select(cell => float.Parse(cell, CultureInfo.InvariantCulture)),
        ];
    }

    private async Task<List<string>> ListPlacementsAsync(string model)
    {
        var statistics = Assert.Single(
            await _client.Repository.StatisticsAsync(model, "1", Cancel)
        );
        return [.. (statistics.Placements ?? []).Select(each => $"{each.Silo} {each.Device}")];
    }
}
