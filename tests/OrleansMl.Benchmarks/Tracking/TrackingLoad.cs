using System.Diagnostics;
using System.Text.Json;

namespace OrleansMl.Benchmarks.Tracking;

/// <summary>Sends plain HTTP requests of MLflow's API to either server.</summary>
internal sealed class TrackingLoad(Uri server, CancellationToken token) : IDisposable
{
    private const long Start = 1_700_000_000_000;
    private const int MetricsPerStep = 5;

    private static readonly string[] Keys =
    [
        .. Enumerable.Range(0, MetricsPerStep).Select(i => $"loss_{i}"),
    ];

    private readonly HttpClient _http = new() { BaseAddress = new Uri(server, "/api/2.0/mlflow/") };
    private string? _experiment;

    public static object Batch(string run, int first, int count) =>
        new
        {
            run_id = run,
            metrics = Enumerable
                .Range(first, count)
                .Select(i => new
                {
                    key = Keys[i % MetricsPerStep],
                    value = 1.0 / (i + 1),
                    timestamp = Start + i,
                    step = i / MetricsPerStep,
                }),
        };

    public async Task<byte[]> PostAsync(string route, object body)
    {
        using var content = new ByteArrayContent(JsonSerializer.SerializeToUtf8Bytes(body));
        content.Headers.ContentType = new("application/json");
        using var response = await _http.PostAsync(
            new Uri(route, UriKind.Relative),
            content,
            token
        );
        return response.IsSuccessStatusCode
            ? await response.Content.ReadAsByteArrayAsync(token)
            : throw new InvalidOperationException(
                $"{server} {route}: {await response.Content.ReadAsStringAsync(token)}"
            );
    }

    /// <summary>Creates a run outside the experiment that is searched.</summary>
    public async Task<string> CreateRunAsync()
    {
        _experiment ??= JsonElement
            .Parse(
                await PostAsync("experiments/create", new { name = $"logging-{Guid.NewGuid():N}" })
            )
            .GetProperty("experiment_id")
            .GetString();
        return IdOf(
            JsonElement
                .Parse(
                    await PostAsync(
                        "runs/create",
                        new { experiment_id = _experiment, start_time = Start }
                    )
                )
                .GetProperty("run")
        );
    }

    public async Task<List<string>> FindAsync(object search) =>
        [
            .. JsonElement
                .Parse(await PostAsync("runs/search", search))
                .GetProperty("runs")
                .EnumerateArray()
                .Select(IdOf),
        ];

    /// <summary>Repeats a request for a while, and returns its median time in milliseconds.</summary>
    public async Task<double> TimeAsync(string route, object body, TimeSpan duration)
    {
        List<double> times = [];
        for (var all = Stopwatch.StartNew(); times.Count == 0 || all.Elapsed < duration; )
        {
            var start = Stopwatch.GetTimestamp();
            await PostAsync(route, body);
            times.Add(Stopwatch.GetElapsedTime(start).TotalMilliseconds);
        }
        return BenchRow.Median(times);
    }

    /// <summary>Logs new points for a while, each client to a run of its own, and returns the points per second.</summary>
    public async Task<double> LogAsync(int pointsPerRequest, int clients, TimeSpan duration)
    {
        List<string> runs = [];
        while (runs.Count < clients)
            runs.Add(await CreateRunAsync());

        var watch = Stopwatch.StartNew();
        var counts = await Task.WhenAll(runs.Select(LogToAsync));
        return counts.Sum() / watch.Elapsed.TotalSeconds;

        async Task<int> LogToAsync(string run)
        {
            var logged = 0;
            for (; logged == 0 || watch.Elapsed < duration; logged += pointsPerRequest)
            {
                await (
                    pointsPerRequest == 1
                        ? PostAsync(
                            "runs/log-metric",
                            new
                            {
                                run_id = run,
                                key = "loss",
                                value = 1.0 / (logged + 1),
                                timestamp = Start + logged,
                                step = logged,
                            }
                        )
                        : PostAsync("runs/log-batch", Batch(run, logged, pointsPerRequest))
                );
            }
            return logged;
        }
    }

    public void Dispose() => _http.Dispose();

    private static string IdOf(JsonElement run) =>
        run.GetProperty("info").GetProperty("run_id").GetString()!;
}
