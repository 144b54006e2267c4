using System.Diagnostics;
using System.Net.Http.Json;
using System.Text.Json;
using OrleansMl.Benchmarks.Operations;
using OrleansMl.Client;

namespace OrleansMl.Benchmarks.Serving;

/// <summary>Measures the cost of thousands of small models on one silo, and checks load/unload cycles for leaks.</summary>
internal static class ModelsBench
{
    private const int Models = 2_000;
    private const int LargeCycles = 100;
    private const int WarmRounds = 20;
    private const int Cycles = 1_000;
    private const int SmallWidth = 64;
    private const int LargeWidth = 1_024;

    // No more imports at a time than the gateway takes by default.
    private const int Importers = 2;

    public static async Task<BenchReport> RunAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        var folder = Directory.CreateTempSubdirectory("oml-bench-models-").FullName;
        try
        {
            var small = Path.Combine(folder, "small.onnx");
            var large = Path.Combine(folder, "large.onnx");
            SmallModels.Write(small, SmallWidth);
            SmallModels.Write(large, LargeWidth);
            var cycles = await CycleAsync(small, options.Scaled(Cycles), cancellationToken);
            var weights = await CycleAsync(large, options.Scaled(LargeCycles), cancellationToken);
            var file = new FileInfo(large).Length;
            var rows = await ServeAsync(small, options, cancellationToken);
            return new BenchReport(
                BenchReport.DescribeMachine(),
                [
                    .. rows,
                    BenchRow.Below(
                        $"memory grown by {options.Scaled(Cycles):N0} loads and unloads",
                        "MiB",
                        [cycles.Growth / 1048576.0],
                        16
                    ),
                    BenchRow.Below(
                        $"memory of a loaded model / its file of {file / 1048576.0:0.0} MiB",
                        "×",
                        [(double)weights.Each / file],
                        2,
                        "what OrleansMl:Predictor:MemoryFactor counts"
                    ),
                ]
            );
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private static async Task<(long Growth, long Each)> CycleAsync(
        string model,
        int cycles,
        CancellationToken cancellationToken
    )
    {
        var measured = await Measurement.RunSelfAsync(
            [
                LoadCycles.Name,
                model,
                cycles.ToString(System.Globalization.CultureInfo.InvariantCulture),
            ],
            // Without it the native library starts a thread for telemetry.
            new Dictionary<string, string> { ["ORT_DISABLE_TELEMETRY"] = "1" },
            cancellationToken
        );
        return (measured.GetProperty("growth").GetInt64(), measured.GetProperty("each").GetInt64());
    }

    private static async Task<IReadOnlyList<BenchRow>> ServeAsync(
        string model,
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        var (models, sample, skipped) = (
            options.Scaled(Models, min: 3),
            options.Scaled(100),
            options.Scaled(10)
        );
        await using var silo = await BenchSilo.StartAsync(["gateway", "serve"], cancellationToken);
        using var client = new OrleansMlClient(
            new OrleansMlClientOptions { Endpoints = [silo.Url] }
        );
        await Parallel.ForEachAsync(
            Enumerable.Range(0, models),
            new ParallelOptions
            {
                MaxDegreeOfParallelism = Importers,
                CancellationToken = cancellationToken,
            },
            async (i, token) =>
                await client.Models.ImportAsync(Name(i), model, cancellationToken: token)
        );
        using var http = new HttpClient { BaseAddress = silo.Url };
        var body = await BodyAsync(http, cancellationToken);
        // The first model pays the one-time costs.
        await CallAsync(http, 0, body, cancellationToken);
        var before = silo.ResidentBytes;
        var cold = new double[models];
        for (var i = 1; i < models; i++)
            cold[i] = await CallAsync(http, i, body, cancellationToken);
        var memory = silo.ResidentBytes - before;
        var first = new List<double>();
        var last = new List<double>();
        // Interleave, so that background load affects both equally.
        for (var round = 0; round < options.Scaled(WarmRounds); round++)
        {
            for (var i = 0; i < sample; i++)
            {
                first.Add(await CallAsync(http, skipped + i, body, cancellationToken));
                last.Add(await CallAsync(http, models - sample + i, body, cancellationToken));
            }
        }
        return
        [
            BenchRow.Below(
                $"memory of one of {models:N0} loaded models",
                "KiB",
                [memory / 1024.0 / (models - 1)],
                1_024
            ),
            BenchRow.Below(
                $"first call of the last {sample} models / of the first",
                "×",
                [
                    BenchRow.Median(cold[^sample..])
                        / BenchRow.Median(cold[skipped..(skipped + sample)]),
                ],
                1.5,
                $"{BenchRow.Median(cold[^sample..]):0.0} ms"
            ),
            BenchRow.Below(
                $"warm call of the last {sample} models / of the first",
                "×",
                [BenchRow.Median(last) / BenchRow.Median(first)],
                1.25,
                $"{BenchRow.Median(last):0.000} ms, HTTP included"
            ),
        ];
    }

    private static string Name(int i) => $"small-{i}";

    private static async Task<string> BodyAsync(
        HttpClient http,
        CancellationToken cancellationToken
    )
    {
        var metadata = await http.GetFromJsonAsync<JsonElement>(
            $"/v2/models/{Name(0)}",
            cancellationToken
        );
        return JsonSerializer.Serialize(
            new
            {
                inputs = metadata
                    .GetProperty("inputs")
                    .EnumerateArray()
                    .Select(input =>
                    {
                        long[] shape =
                        [
                            .. input
                                .GetProperty("shape")
                                .EnumerateArray()
                                .Select(d => Math.Max(1, d.GetInt64())),
                        ];
                        return new
                        {
                            name = input.GetProperty("name").GetString(),
                            datatype = input.GetProperty("datatype").GetString(),
                            shape,
                            data = new double[shape.Aggregate(1L, (product, d) => product * d)],
                        };
                    }),
            }
        );
    }

    /// <summary>Milliseconds of a call.</summary>
    private static async Task<double> CallAsync(
        HttpClient http,
        int model,
        string body,
        CancellationToken cancellationToken
    )
    {
        using var content = new StringContent(body, null, "application/json");
        var began = Stopwatch.GetTimestamp();
        using var answer = await http.PostAsync(
            $"/v2/models/{Name(model)}/infer",
            content,
            cancellationToken
        );
        var text = await answer.Content.ReadAsStringAsync(cancellationToken);
        var spent = Stopwatch.GetElapsedTime(began).TotalMilliseconds;
        return answer.IsSuccessStatusCode
            ? spent
            : throw new InvalidOperationException(
                $"{Name(model)}: {(int)answer.StatusCode} {text}"
            );
    }
}
